package journal

import (
	"fmt"
)

// CutFront removes the entries below the given index. It removes only whole files, so some
// of those entries may stay, and the last file always does. Call it once the effect of the
// entries is stored somewhere else.
//
// CutFront removes a few files at a time and reports whether there are more; if so, call it again.
// Removing a file of 4 MiB takes about 5 ms, including the sync. Removing a gigabyte at once would
// block the caller for more than a second.
//
// CutFront removes the files one by one, oldest first, and syncs the directory after each. So
// a power failure never leaves a gap.
func (j *Journal) CutFront(before uint64) (more bool, err error) {
	if j.failed != nil {
		return false, j.failed
	}
	for range 2 + len(j.segments)/128 { // remove more per call if there are many files, to keep up with appends
		if !j.oldestIsObsolete(before) {
			break
		}
		if err := j.disk.Remove(j.segments[0].name()); err != nil {
			return false, fmt.Errorf("remove old segments: %w", err)
		}
		if err := j.disk.SyncDir(); err != nil {
			return false, j.fail(fmt.Errorf("remove old segments: %w", err))
		}
		j.segments = j.segments[1:]
		j.marks = j.marks[j.marks.count(j.First()):]
	}
	return j.oldestIsObsolete(before), nil
}

// oldestIsObsolete reports whether the oldest file can be removed: all its entries are below the given
// index, and it is not the last file.
func (j *Journal) oldestIsObsolete(before uint64) bool {
	return len(j.segments) > 1 && j.segments[1].first <= before
}

// CutBack removes the entries above the given index, permanently: they do not come back after a
// power failure. The other entries stay durable throughout. If CutBack fails, its error wraps
// ErrFailed, and some of the entries may be gone.
//
// A frame cannot be shortened in place. So CutBack writes a new copy of the file that holds
// that index, without the later entries, and replaces the old file with the copy. The cost grows
// with the length of the file, but such truncations are rare.
//
// One corner case remains. Suppose a client stores the old bytes of this very file as a value. The value then
// contains the removed frames, with valid checksums. Suppose also that a crash tears the write of that value.
// Recovery (findProof) could mistake one of the embedded frames for a later write, and conclude that the torn write
// had been synced. Open would then report corruption and refuse to start, but nothing would be lost.
func (j *Journal) CutBack(last uint64) error {
	switch {
	case j.failed != nil:
		return j.failed
	case last >= j.Last():
		return nil
	case last+1 < j.First():
		return fmt.Errorf("truncate to entry %d: the oldest entry is %d", last, j.First())
	}
	if err := j.cutBack(last); err != nil {
		return j.fail(fmt.Errorf("truncate to entry %d: %w", last, err))
	}
	return nil
}

func (j *Journal) cutBack(last uint64) error {
	j.cuts.Add(1)
	j.next, j.synced = last+1, min(j.synced, last)
	for len(j.segments) > 1 && j.last().first > last {
		if err := j.disk.Remove(j.last().name()); err != nil {
			return err
		}
		if err := j.disk.SyncDir(); err != nil {
			return err
		}
		j.segments = j.segments[:len(j.segments)-1]
	}
	s := j.last()
	j.marks = j.marks[:j.marks.count(s.first)]
	frames, marks, err := j.frames(s)
	if err != nil {
		return err
	}
	if err := s.create(j.disk, frames); err != nil {
		return err
	}
	if err := j.tail.Close(); err != nil {
		return err
	}
	if j.tail, err = j.disk.Open(s.name()); err != nil {
		return err
	}
	j.size, j.synced = segmentHeader+int64(len(frames)), last
	j.marks = append(j.marks, marks...)
	return nil
}

// frames re-encodes the entries of s, the last segment, with one frame per entry. It also returns
// marks, the file offsets of some of the new frames, for the journal's sparse index.
func (j *Journal) frames(s segment) (frames []byte, marks marks, err error) {
	for e, err := range j.Read(s.first) {
		if err != nil {
			return nil, nil, err
		}
		marks = marks.add(s, mark{e.Index, segmentHeader + int64(len(frames))})
		frames = appendFrame(frames, s.seed(), e.Index, e.Index-1, [][]byte{e.Data})
	}
	return frames, marks, nil
}

// Restart discards all entries, and continues the journal at the given index. Call it only after the
// effect of all entries below that index is stored elsewhere, as in a snapshot, which may come from
// a different log. If Restart fails, its error wraps ErrFailed.
//
// Restart removes the files one by one, newest first. So a power failure leaves a prefix of the old
// journal, or an empty journal that begins at the new index, or no journal at all.
func (j *Journal) Restart(first uint64) error {
	if j.failed != nil {
		return j.failed
	}
	if err := j.restart(first); err != nil {
		return j.fail(fmt.Errorf("reset the journal to entry %d: %w", first, err))
	}
	return nil
}

func (j *Journal) restart(first uint64) error {
	j.cuts.Add(1)
	if err := j.tail.Close(); err != nil {
		return err
	}
	id := j.last().id
	for len(j.segments) > 0 {
		if err := j.disk.Remove(j.last().name()); err != nil {
			return err
		}
		if err := j.disk.SyncDir(); err != nil {
			return err
		}
		j.segments = j.segments[:len(j.segments)-1]
	}
	s := segment{id, first}
	j.segments, j.marks = append(j.segments, s), nil
	j.next, j.synced, j.size = first, first-1, segmentHeader
	if err := s.create(j.disk, nil); err != nil {
		return err
	}
	f, err := j.disk.Open(s.name())
	j.tail = f
	return err
}
