//go:build solution

package journal

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
)

// Read returns the entries, beginning at index from. Other goroutines may range over them.
func (j *Journal) Read(from uint64) iter.Seq2[Entry, error] {
	first, last, cuts := j.First(), j.last, j.cuts.Load()
	var segments []segment // copies, so that j can carry on
	for _, s := range j.segments {
		segments = append(segments, *s)
	}
	return func(yield func(Entry, error) bool) {
		if from < first {
			yield(Entry{}, fmt.Errorf("there is no entry %d: the oldest is %d", from, first))
			return
		}
		stop := errors.New("stop")
		each := func(e Entry) error {
			switch {
			case j.cuts.Load() != cuts:
				return ErrCut
			case e.Index >= from && e.Index <= last && !yield(e, nil):
				return stop
			}
			return nil
		}
		for i := range segments {
			s := &segments[i]
			if i+1 < len(segments) && segments[i+1].first <= from || from > last || len(s.frames) == 0 {
				continue
			}
			if err := j.read(s, from, each); err != nil {
				if j.cuts.Load() != cuts {
					err = ErrCut
				}
				if err != stop {
					yield(Entry{}, err)
				}
				return
			}
		}
	}
}

// read reads the frames of a file, beginning with the frame that holds entry from.
func (j *Journal) read(s *segment, from uint64, each func(Entry) error) error {
	f, err := j.disk.Open(s.name())
	if err != nil {
		return err
	}
	defer f.Close()
	size, err := f.Size()
	if err != nil {
		return err
	}
	i := sort.Search(len(s.frames), func(i int) bool { return s.frames[i].entry > from })
	var buffer []byte
	for _, p := range s.frames[max(i-1, 0):] {
		h, payload, err := s.read(f, p.at, size, p.entry, &buffer)
		if err == nil {
			_, err = split(h.first, payload, each)
		}
		var t torn
		var w wrong
		if errors.As(err, &t) || errors.As(err, &w) {
			return &Damage{s.name(), p.at, p.entry, err}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CutFront removes the oldest files whose entries are all below before, a few at a time. It
// reports whether there are more.
func (j *Journal) CutFront(before uint64) (more bool, err error) {
	idle := func() bool { return len(j.segments) > 1 && j.segments[1].first <= before }
	for n := 2 + len(j.segments)/128; n > 0 && j.failed == nil && idle(); n-- {
		if err := j.disk.Remove(j.segments[0].name()); err != nil {
			return false, err
		}
		if err := j.disk.SyncDir(); err != nil {
			return false, j.fail("cut the front", err)
		}
		j.segments = j.segments[1:]
	}
	return j.failed == nil && idle(), j.failed
}

// CutBack removes the entries above the index last.
func (j *Journal) CutBack(last uint64) error {
	if j.failed != nil || last >= j.last {
		return j.failed
	}
	if last+1 < j.First() {
		return fmt.Errorf("there is no entry %d to cut back to: the oldest is %d", last, j.First())
	}
	err := j.cutBack(last)
	if err != nil && j.failed == nil {
		err = j.fail("cut back", err)
	}
	return err
}

func (j *Journal) cutBack(last uint64) error {
	j.cuts.Add(1)
	j.synced = min(j.synced, last)
	if err := j.drop(func() bool { return len(j.segments) > 1 && j.end().first > last }); err != nil {
		return err
	}
	old := j.end()
	s := &segment{id: old.id, first: old.first}
	var frames []byte
	var rest [][]byte // the entries to keep from the current frame
	keep := func(e Entry) error {
		if e.Index <= last {
			rest = append(rest, slices.Clone(e.Data))
		}
		return nil
	}
	for _, p := range old.frames {
		if p.entry > last {
			break
		}
		rest = nil
		if err := j.read(&segment{old.id, old.first, []place{p}}, p.entry, keep); err != nil {
			return err
		}
		s.frames = append(s.frames, place{p.entry, int64(headerSize + len(frames))})
		frames = append(frames, s.frame(p.entry, p.entry-1, rest)...)
	}
	if err := j.write(s, frames); err != nil {
		return err
	}
	j.segments = j.segments[:len(j.segments)-1]
	j.last, j.synced = last, last
	return j.begin(s, int64(headerSize+len(frames)))
}

// drop removes files from the end for as long as condition holds.
func (j *Journal) drop(condition func() bool) error {
	for condition() {
		if err := j.disk.Remove(j.end().name()); err != nil {
			return err
		}
		if err := j.disk.SyncDir(); err != nil {
			return err
		}
		j.segments = j.segments[:len(j.segments)-1]
	}
	return nil
}

// Restart removes all entries and gives the next entry the index first.
func (j *Journal) Restart(first uint64) error {
	if j.failed != nil {
		return j.failed
	}
	j.cuts.Add(1)
	s := &segment{id: j.end().id, first: first}
	err := j.drop(func() bool { return len(j.segments) > 0 })
	if err == nil {
		err = j.write(s, nil)
	}
	if err != nil {
		j.segments = append(j.segments, s)
		return j.fail("begin again", err)
	}
	j.last, j.synced = first-1, first-1
	return j.begin(s, headerSize)
}
