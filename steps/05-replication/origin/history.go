package origin

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
)

// A restored cluster and its original have the same cluster ID, and give the same indexes to different
// entries. So each directory belongs to a history. Its ID is the number of restores so far and a hash,
// as in 2-9f86d081884c.

// The two history IDs that no restore has produced.
const (
	FirstHistory = ""  // of a cluster that was never restored
	NoHistory    = "?" // of an empty directory, until its node hears from another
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

// history returns the history in which a node runs on the directory.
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

// Admit returns an error unless this node may hear from a node of the given history. An empty directory
// adopts the first history that it hears.
func (o *Origin) Admit(history string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch own := o.mark.history(); {
	case history == own || history == NoHistory:
		return nil
	case own == NoHistory:
		return o.setHistory(history)
	default:
		return fmt.Errorf("they were not restored together (their histories are %q and %.40q). To keep the data that most nodes have, start the other one on an empty directory. "+
			"To restore the cluster, copy the backup again for every node, and restore all with one token", own, history)
	}
}

// setHistory persists the history, with no restore pending. It must be called under the lock.
func (o *Origin) setHistory(history string) error {
	next := mark{Stamp: o.mark.Stamp, History: history}
	if err := next.save(o.disk); err != nil {
		return fmt.Errorf("persist the history %.40q: %w", history, err)
	}
	o.mark = next
	return nil
}
