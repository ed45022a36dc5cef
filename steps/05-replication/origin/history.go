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

// Two special history IDs, for directories whose data does not come from a restore.
const (
	FirstHistory = ""  // the ID of a cluster that was never restored
	NoHistory    = "?" // the ID of an empty directory, until its node joins a cluster: see admit.go
)

// nextHistory returns the history ID for a restored backup. It is computed from the backup's previous history ID
// and the token, a string that identifies this restore.
//
// The token alone would not be enough. Two backups from different histories can hold different entries at the same
// index, so they must get different IDs even if they are restored with the same token.
func nextHistory(previous, token string) string {
	sum := sha256.Sum256([]byte(previous + " " + token))
	return fmt.Sprintf("%d-%x", restoresIn(previous)+1, sum[:6])
}

// restoresIn returns the number of restores that a history ID records: 2 for 2-9f86d081884c.
func restoresIn(history string) uint64 {
	number, _, _ := strings.Cut(history, "-")
	count, _ := strconv.ParseUint(number, 10, 24) // 0 for FirstHistory and NoHistory
	return count
}

// IsRestored reports whether a history ID belongs to a cluster that was restored from a backup.
func IsRestored(history string) bool { return restoresIn(history) > 0 }

// history returns the history ID that a node will have when it starts on this directory. Between a restore and the
// next start, m.History still holds the backup's old ID, so history computes the new ID from the restore's token.
func (m mark) history() string {
	if m.Token == "" {
		return m.History
	}
	return nextHistory(m.History, m.Token)
}

// History returns the directory's history ID, which identifies the restore that its data comes from.
func (o *Origin) History() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.mark.history()
}

// setHistory persists the directory's history ID, and clears any pending restore. The caller must hold o.mu.
func (o *Origin) setHistory(history string) error {
	return o.setMark(mark{Stamp: o.mark.Stamp, History: history})
}

// setMark replaces the contents of the file "origin" with next. The caller must hold o.mu.
func (o *Origin) setMark(next mark) error {
	if err := next.save(o.disk); err != nil {
		return fmt.Errorf("persist the file %q: %w", markFile, err)
	}
	o.mark = next
	return nil
}
