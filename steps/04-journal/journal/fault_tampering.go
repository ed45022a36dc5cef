package journal

import (
	"cmp"
	"errors"
	"fmt"
)

// Somebody may truncate the last segment, or copy a backup over it, while the journal is open. An
// fsync still succeeds on that file, so Append and Sync also check its length.

var errChanged = errors.New("the file was modified by another process")

// checkTailSize checks that the last file still has the length that the journal gave it. If
// not, somebody has truncated it or copied another file over it, and durable entries
// are gone.
func (j *Journal) checkTailSize() error {
	if size, err := j.tail.Size(); err != nil || size != j.size {
		return j.fail(fmt.Errorf("%s has %d bytes, and should have %d: %w", j.last().name(), size, j.size, cmp.Or(err, errChanged)))
	}
	return nil
}
