package journal

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Open opens the journal on d, or creates one. Unless replay is nil, Open calls it for
// every entry, in order. An entry's bytes are valid until replay returns. If replay returns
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

// listSegments returns the first index of each segment, in order, and the names of any unfinished
// segments.
func (j *Journal) listSegments() (firsts []uint64, leftovers []string, err error) {
	names, err := j.disk.List()
	for _, name := range names { // sorted by name, and therefore by number
		if first, ok := parseName(name); ok {
			firsts = append(firsts, first)
		}
		if _, ok := parseName(strings.TrimSuffix(name, temporary)); ok && strings.HasSuffix(name, temporary) {
			leftovers = append(leftovers, name)
		}
	}
	return firsts, leftovers, err
}

// recover replays the segment that begins with entry first, and makes it the journal's tail. If the
// segment ends with a torn write, recover truncates it. Any other bad frame is an error.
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

// truncateIfTorn truncates the segment at a bad frame if that is a torn write. Otherwise it reports
// corruption, and changes nothing.
func (j *Journal) truncateIfTorn(sc *scanner, bad *badFrame, lastSegment bool, r *Recovery) error {
	proof, err := findProof(j.tail, sc)
	if err != nil {
		return err
	}
	if !torn(lastSegment, bad.checksumsMatch, proof.found) {
		return damaged(sc.segment, sc.offset, sc.next, proof.explain(bad))
	}
	r.Torn = &Torn{File: sc.segment.name(), At: sc.offset, Bytes: sc.size - sc.offset, Why: bad.why}
	return j.truncateTail(sc.offset)
}

// torn reports whether a bad frame can be a write that a power failure interrupted. If not, it is
// corruption, and truncating it could lose acknowledged writes.
//
// provenSynced means that a later frame records the bad frame's sync: entry 7 is bad, say, and the
// frame of entry 8 says "synced up to 7".
func torn(lastSegment, checksumsMatch, provenSynced bool) bool {
	switch {
	case !lastSegment: // a segment is synced before the next one begins
		return false
	case checksumsMatch: // the frame was written completely
		return false
	case provenSynced: // a power failure tears only what wasn't synced
		return false
	}
	return true
}

// openSegment opens a segment as the journal's tail, and returns a scanner at its first frame.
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

// addSegment appends the segment in f to j.segments, if it belongs there.
func (j *Journal) addSegment(f disk.File, first uint64) (segment, error) {
	s, err := checkSegment(f, first)
	if err == nil && len(j.segments) > 0 {
		switch {
		case s.id != j.last().id:
			err = bad("it belongs to another journal than the file before it")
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

// truncateTail truncates the last segment to size bytes, unless Config.BeforeCut objects.
func (j *Journal) truncateTail(size int64) error {
	if err := j.announceCut(j.tail, size); err != nil {
		return err
	}
	return j.tail.Truncate(size)
}

// syncProof is a frame's header which records that an earlier frame had been synced.
type syncProof struct {
	found  bool
	offset int64  // where the header begins
	synced uint64 // the last entry that it records as synced
}

// explain adds the proof, if one was found, to the error about the earlier frame.
func (p syncProof) explain(bad error) error {
	if !p.found {
		return bad
	}
	return fmt.Errorf("%w; but the frame at offset %d was written when entry %d had been synced", bad, p.offset, p.synced)
}

// searchBytes is how much of a segment findProof reads at a time.
const searchBytes = 1 << 20

// findProof searches past a bad frame for a later header which records that the bad frame
// was synced. It tries every offset, because the bad frame's length may itself be corrupt.
func findProof(f disk.File, sc *scanner) (syncProof, error) {
	b := make([]byte, min(searchBytes+frameHeader, sc.size-sc.offset))
	for from := sc.offset; from+frameHeader <= sc.size; from += searchBytes {
		b = b[:min(int64(len(b)), sc.size-from)]
		if _, err := f.ReadAt(b, from); err != nil && !errors.Is(err, io.EOF) {
			return syncProof{}, err
		}
		for i := 0; i+frameHeader <= len(b); i++ {
			n := bytes.Index(b[i:len(b)-frameHeader+len(frameMagic)], []byte(frameMagic))
			if n < 0 {
				break
			}
			i += n
			h, err := readHeader(b[i:i+frameHeader], sc.seed)
			if err == nil && h.synced >= sc.next {
				return syncProof{found: true, offset: from + int64(i), synced: h.synced}, nil
			}
		}
	}
	return syncProof{}, nil
}

// syncRecovered makes everything that Open found durable: the end of the last segment, any
// truncation, and all file names. It also removes unfinished files.
//
// The previous process may have ended because a sync failed. Its last entries can then be
// read, but a sync alone would not write them; see disk.Rewriter. So syncRecovered rewrites the
// end of the journal. It starts at the nearest mark before the first entry whose sync no
// later frame proves.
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
		if err := discard(j.disk, name); err != nil { // creating the first segment may have used it up
			return err
		}
	}
	return j.disk.SyncDir()
}

// verify rereads the last segment, beginning at a mark. Bytes that were readable a moment
// ago may have existed only in the page cache, and may be gone now.
func (j *Journal) verify(from mark) error {
	sc, err := newScanner(j.last(), j.tail, from)
	for err == nil {
		err = sc.frame(func(Entry) error { return nil })
	}
	if err == io.EOF && sc.next == j.next {
		return nil
	}
	return fmt.Errorf("%s changed while it was being read; start again to see what is on the disk: %w", j.last().name(), err)
}

// damaged returns the error for damage at an offset of a segment.
func damaged(s segment, at int64, entry uint64, why error) error {
	return &Damage{File: s.name(), At: at, Entry: entry, Why: why}
}
