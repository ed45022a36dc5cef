package journal

import (
	"cmp"
	"errors"
	"fmt"
)

// Somebody may truncate the last segment, or copy a backup over it, while the journal is open. An
// fsync still succeeds on that file, so Append and Sync also check its length.

var errChanged = errors.New("the file was modified by another process")

// checkTailSize fails the journal permanently if its last file no longer has the length j.size. A different
// length means that somebody has truncated the file or copied another over it, so durable entries
// are gone.
func (j *Journal) checkTailSize() error {
	if size, err := j.tail.Size(); err != nil || size != j.size {
		return j.fail(fmt.Errorf("%s has %d bytes, and should have %d: %w", j.last().name(), size, j.size, cmp.Or(err, errChanged)))
	}
	return nil
}
