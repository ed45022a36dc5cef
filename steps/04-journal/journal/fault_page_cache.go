package journal

import (
	"errors"
	"fmt"
	"io"

	"zeyrho/steps/04-journal/disk"
)

// An entry that Open can read may exist only in the page cache: the previous process was killed
// before its sync, or that sync failed. A power failure would still lose the entry, so Open makes it
// durable before anybody relies on it.

// syncRecovered syncs everything that Open found: the end of the last segment, any truncation, and all
// file names. It also removes the files listed in leftovers, which are temporary files of unfinished segments.
//
// The previous process may have ended because a sync failed. Its last entries can then be read, but another
// sync would not write them to the disk; see disk.Rewriter. So syncRecovered first rewrites every entry that is
// not known to be synced. The rewrite starts at a frame boundary, at or before the first such entry.
func (j *Journal) syncRecovered(leftovers []string) error {
	if f, ok := j.tail.(disk.Rewriter); ok && j.synced < j.Last() {
		from := j.marks.near(j.last(), j.synced+1)
		if err := errors.Join(f.Rewrite(from.at), j.verify(from)); err != nil {
			return err
		}
	}
	if err := j.tail.Sync(); err != nil {
		return err
	}
	j.synced = j.Last()
	for _, name := range leftovers {
		if err := discard(j.disk, name); err != nil { // the file may be gone already: creating the first segment can reuse the same temporary name
			return err
		}
	}
	return j.disk.SyncDir()
}

// verify rereads the last segment from the given frame on, and returns an error if an entry is now corrupt or missing.
// Bytes that were readable a moment ago may have existed only in the page cache, and may be gone now.
func (j *Journal) verify(from mark) error {
	sc, err := newScanner(j.last(), j.tail, from)
	for err == nil {
		err = sc.frame(func(Entry) error { return nil })
	}
	if err == io.EOF && sc.next == j.next {
		return nil
	}
	return fmt.Errorf("%s changed while it was being read; restart to read what is on disk: %w", j.last().name(), err)
}
