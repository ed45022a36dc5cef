//go:build solution

package journal

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"zeyrho/steps/04-journal/disk"
)

// Journal is an open journal.
type Journal struct {
	disk     disk.Disk
	config   Config
	segments []*segment // oldest first
	tail     disk.File  // the last of them
	size     int64      // size of tail
	last     uint64
	synced   uint64
	syncs    int
	failed   error
	cuts     atomic.Uint64 // number of calls that took entries away from the end
}

// First returns the index of the oldest entry or, if there is none, of the next entry.
func (j *Journal) First() uint64 { return j.segments[0].first }

// Last returns the index of the last entry, or First-1.
func (j *Journal) Last() uint64 { return j.last }

// Synced returns the index of the last entry known to survive a power failure.
func (j *Journal) Synced() uint64 { return j.synced }

// Syncs returns how often entries were synced.
func (j *Journal) Syncs() int { return j.syncs }

func (j *Journal) end() *segment { return j.segments[len(j.segments)-1] }

// fail makes the journal fail for good.
func (j *Journal) fail(doing string, why error) error {
	j.failed = fmt.Errorf("%w: %s: %w", ErrFailed, doing, why)
	return j.failed
}

// Append writes entries as one frame.
func (j *Journal) Append(entries ...[]byte) error {
	if j.failed != nil || len(entries) == 0 {
		return j.failed
	}
	if err := j.check(); err != nil {
		return err
	}
	b := j.end().frame(j.last+1, j.synced, entries)
	if n := len(b) - headerSize; n > MaxFrame {
		return fmt.Errorf("the entries have %d bytes, and at most %d fit into a frame", n, MaxFrame)
	}
	if j.size > headerSize && j.size+int64(len(b)) > j.config.SegmentSize {
		if err := j.rotate(); err != nil {
			return err
		}
		b = j.end().frame(j.last+1, j.synced, entries) // a new file has a new seed for its checksums
	}
	if err := j.tail.Append(b); err != nil {
		return j.takeBack(err)
	}
	s := j.end()
	s.frames = append(s.frames, place{j.last + 1, j.size})
	j.size += int64(len(b))
	j.last += uint64(len(entries))
	return nil
}

// takeBack removes whatever a failed Append left behind.
func (j *Journal) takeBack(why error) error {
	why = fmt.Errorf("append to %s: %w", j.end().name(), why)
	if err := j.tail.Truncate(j.size); err != nil {
		return j.fail("take back", errors.Join(why, err))
	}
	if err := j.tail.Sync(); err != nil {
		return j.fail("take back", errors.Join(why, err))
	}
	j.synced = j.last
	return why
}

// Sync returns once all entries would survive a power failure.
func (j *Journal) Sync() error {
	if j.failed != nil || j.synced == j.last {
		return j.failed
	}
	if err := j.tail.Sync(); err != nil {
		return j.fail("sync "+j.end().name(), err)
	}
	if err := j.check(); err != nil {
		return err
	}
	j.syncs++
	j.synced = j.last
	return nil
}

// check fails if the last file no longer has the length we gave it.
func (j *Journal) check() error {
	size, err := j.tail.Size()
	if err == nil && size != j.size {
		err = fmt.Errorf("somebody has changed it: it had %d bytes and now has %d", j.size, size)
	}
	if err != nil {
		return j.fail("look at "+j.end().name(), err)
	}
	return nil
}

// rotate starts a new file.
func (j *Journal) rotate() error {
	if err := j.Sync(); err != nil {
		return err
	}
	s := &segment{id: j.end().id, first: j.last + 1}
	if err := j.write(s, nil); err != nil {
		return err
	}
	return j.begin(s, headerSize)
}

// write writes a file under a temporary name, so that Open never sees half of one.
func (j *Journal) write(s *segment, frames []byte) error {
	name := s.name() + ".new"
	names, err := j.disk.List()
	if err == nil && slices.Contains(names, name) {
		err = j.disk.Remove(name)
	}
	if err != nil {
		return err
	}
	f, err := j.disk.Create(name)
	if err != nil {
		return err
	}
	err = f.Append(append(s.header(), frames...))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// begin gives a newly written file its real name and makes it the last file. If that fails,
// nobody knows which names are on the disk.
func (j *Journal) begin(s *segment, size int64) error {
	err := j.disk.Rename(s.name()+".new", s.name())
	if err == nil {
		err = j.disk.SyncDir()
	}
	var f disk.File
	if err == nil {
		f, err = j.disk.Open(s.name())
	}
	if err != nil {
		return j.fail("begin "+s.name(), err)
	}
	if j.tail != nil {
		j.tail.Close()
	}
	j.segments = append(j.segments, s)
	j.tail, j.size = f, size
	return nil
}

// Close closes the journal. It does not sync.
func (j *Journal) Close() error { return j.tail.Close() }
