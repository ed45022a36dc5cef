package journal

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Open opens the journal on d, or creates one. It calls the function replay for every entry, in
// order, unless replay is nil. An entry's bytes are valid only during that call. If replay returns
// an error, Open fails.
//
// When Open returns, everything it found is on the disk and will be found again. Until
// then, some of it may exist only in the page cache, left there by a
// process that was killed or whose sync failed.
func Open(d disk.Disk, c Config, replay func(Entry) error) (*Journal, Recovery, error) {
	if replay == nil {
		replay = func(Entry) error { return nil }
	}
	j := &Journal{disk: d, config: c.withDefaults()}
	r, err := j.recoverAll(replay)
	if err != nil {
		if j.tail != nil {
			j.tail.Close()
		}
		return nil, r, fmt.Errorf("open the journal: %w", err)
	}
	r.Entries, r.Segments = j.next-j.First(), len(j.segments)
	return j, r, nil
}

// recoverAll reads the segments in order, and then makes what it has read durable.
func (j *Journal) recoverAll(replay func(Entry) error) (Recovery, error) {
	var r Recovery
	firsts, leftovers, err := j.listSegments()
	if err != nil {
		return r, err
	}

	if len(firsts) == 0 {
		r.Created = true
		s := segment{id: j.config.ID, first: 1}
		if err := s.create(j.disk, nil); err != nil {
			return r, err
		}
		firsts = []uint64{s.first}
	}

	for i, first := range firsts {
		last := i == len(firsts)-1
		if err := j.recover(first, last, replay, &r); err != nil {
			return r, err
		}
		r.Bytes += j.size
		if !last {
			if err := j.tail.Close(); err != nil {
				return r, err
			}
		}
	}
	return r, j.syncRecovered(leftovers)
}

// listSegments returns the first index of each segment, in order, and the names of the temporary files that
// unfinished segments have left behind.
func (j *Journal) listSegments() (firsts []uint64, leftovers []string, err error) {
	names, err := j.disk.List()
	for _, name := range names { // List sorts the names, which are zero-padded indexes, so firsts comes out in order
		if first, ok := parseName(name); ok {
			firsts = append(firsts, first)
		}
		if _, ok := parseName(strings.TrimSuffix(name, temporary)); ok && strings.HasSuffix(name, temporary) {
			leftovers = append(leftovers, name)
		}
	}
	return firsts, leftovers, err
}

// recover replays the segment that begins at the given index, and makes it the segment to append to. If
// it ends with a torn (partial) write, recover removes that write. Any other bad frame is an error.
func (j *Journal) recover(first uint64, lastSegment bool, replay func(Entry) error, r *Recovery) error {
	sc, err := j.openSegment(first)
	if err != nil {
		return err
	}
	err = j.replayFrames(sc, replay)
	if bad, ok := errors.AsType[*badFrame](err); ok {
		err = j.truncateIfTorn(sc, bad, lastSegment, r)
	}
	if err != nil {
		return err
	}
	j.next, j.size, j.synced = sc.next, sc.offset, sc.synced // appends continue after the last good frame
	return nil
}

// replayFrames calls replay for every entry, up to the end of the segment or its first bad frame.
func (j *Journal) replayFrames(sc *scanner, replay func(Entry) error) error {
	for {
		start := mark{sc.next, sc.offset}
		err := sc.frame(replay)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		j.marks = j.marks.add(sc.segment, start)
	}
}

// truncateIfTorn handles a bad frame. If the frame could be a torn write (a write that a crash interrupted),
// it truncates the segment there. Otherwise it reports corruption, and changes nothing.
func (j *Journal) truncateIfTorn(sc *scanner, bad *badFrame, lastSegment bool, r *Recovery) error {
	var proof syncProof
	// Look for a later frame that proves that the bad frame was synced. Skip the search if the bad frame is in
	// an earlier segment or has valid checksums: then it is corrupt in any case.
	if lastSegment && !bad.checksumsMatch {
		var err error
		if proof, err = findProof(j.tail, sc); err != nil {
			return err
		}
	}
	if !torn(lastSegment, bad.checksumsMatch, proof.found) {
		return damaged(sc.segment, sc.offset, sc.next, proof.explain(bad))
	}
	r.Torn = &Torn{File: sc.segment.name(), At: sc.offset, Bytes: sc.size - sc.offset, Why: bad.why}
	return j.truncateTail(sc.offset)
}

// openSegment opens a segment's file as j.tail, the file to append to, and returns a scanner at its first frame.
func (j *Journal) openSegment(first uint64) (*scanner, error) {
	f, err := j.disk.Open(segmentName(first))
	if err != nil {
		return nil, err
	}
	j.tail = f
	s, err := j.addSegment(f, first)
	if err != nil {
		return nil, err
	}
	return newScanner(s, f, s.start())
}

// addSegment appends the segment in f to j.segments. It returns an error if the segment has an invalid
// header, belongs to another journal, or does not begin where the previous segment ends.
func (j *Journal) addSegment(f disk.File, first uint64) (segment, error) {
	s, err := checkSegment(f, first)
	if err == nil && len(j.segments) > 0 {
		switch {
		case s.id != j.last().id:
			err = bad("this file and the previous one belong to different journals")
		case s.first != j.next:
			err = bad("it begins with entry %d, but the file before it ends with entry %d", s.first, j.next-1)
		}
	}
	if _, bad := errors.AsType[*badFrame](err); bad {
		return s, damaged(segment{first: first}, 0, cmp.Or(j.next, first), err)
	}
	if err != nil {
		return s, err
	}
	j.segments = append(j.segments, s)
	return s, nil
}

// truncateTail truncates the last segment to size bytes, unless the hook Config.BeforeCut returns an error.
func (j *Journal) truncateTail(size int64) error {
	if err := j.announceCut(j.tail, size); err != nil {
		return err
	}
	return j.tail.Truncate(size)
}

// damaged returns the error for damage at an offset of a segment.
func damaged(s segment, at int64, entry uint64, why error) error {
	return &Damage{File: s.name(), At: at, Entry: entry, Why: why}
}
