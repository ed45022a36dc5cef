package origin

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
)

// A restored cluster keeps the original's cluster ID, but writes different entries at the same indexes. To tell
// the two apart, each restore begins a new line of log entries, called a history, and each directory records
// which history it holds. PostgreSQL calls that a timeline. A history's ID is the number of restores so far and
// a hash, as in 2-9f86d081884c.

// The two history IDs that no restore has produced.
const (
	FirstHistory = ""  // of a cluster that was never restored
	NoHistory    = "?" // of an empty directory, until it adopts one: see admit.go
)

// nextHistory returns the history that a restore with this token begins. It depends on the previous
// history too: logs of two histories cannot be compared, so one token must not bring them together.
func nextHistory(previous, token string) string {
	sum := sha256.Sum256([]byte(previous + " " + token))
	return fmt.Sprintf("%d-%x", restoresIn(previous)+1, sum[:6])
}

// restoresIn returns the number of restores that have led to a history.
func restoresIn(history string) uint64 {
	number, _, _ := strings.Cut(history, "-")
	count, _ := strconv.ParseUint(number, 10, 24) // 0 for FirstHistory and NoHistory
	return count
}

// IsRestored reports whether a restore has begun the history.
func IsRestored(history string) bool { return restoresIn(history) > 0 }

// history returns the ID of the history that a node started on this directory belongs to. If a restore is
// pending, that is the new history, and not the backup's.
func (m mark) history() string {
	if m.Token == "" {
		return m.History
	}
	return nextHistory(m.History, m.Token)
}

// History returns the ID of the directory's history.
func (o *Origin) History() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.mark.history()
}

// setHistory persists the directory's history ID, and clears any pending restore. It must be called under the lock.
func (o *Origin) setHistory(history string) error {
	return o.setMark(mark{Stamp: o.mark.Stamp, History: history})
}

// setMark replaces the file "origin". It must be called under the lock.
func (o *Origin) setMark(next mark) error {
	if err := next.save(o.disk); err != nil {
		return fmt.Errorf("persist the file %q: %w", markFile, err)
	}
	o.mark = next
	return nil
}
