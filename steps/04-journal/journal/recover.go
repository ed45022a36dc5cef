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
// then, some of it may exist only in the memory of the operating system, left there by a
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

// recoverAll reads the segments in order, and then makes what it has read safe.
func (j *Journal) recoverAll(replay func(Entry) error) (Recovery, error) {
	var r Recovery
	firsts, leftovers, err := j.find()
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
	}
	return r, j.secure(leftovers)
}

// find returns the first index of each segment, in order, and the names of any unfinished
// segments.
func (j *Journal) find() (firsts []uint64, leftovers []string, err error) {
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

// recover reads a segment. If it is the last segment and has a torn end, recover cuts that
// off.
func (j *Journal) recover(first uint64, last bool, replay func(Entry) error, r *Recovery) error {
	f, err := j.disk.Open(segmentName(first))
	if err != nil {
		return err
	}
	j.tail = f
	s, err := j.join(f, first)
	if err != nil {
		return err
	}
	sc, err := newScanner(s, f, s.start())
	for err == nil {
		here := mark{sc.next, sc.at}
		if err = sc.frame(replay); err == nil {
			j.marks = j.marks.add(s, here)
		}
	}
	if err != io.EOF {
		if err = j.torn(f, sc, err, last, r); err != nil {
			return err
		}
	}
	j.next, j.size, j.synced = sc.next, sc.at, sc.synced
	r.Bytes += sc.at
	if last {
		return nil
	}
	return f.Close()
}

// join appends the segment in f to j.segments, if it belongs there.
func (j *Journal) join(f disk.File, first uint64) (segment, error) {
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

// torn decides what a bad frame is. If it is a commit that a power failure tore, torn cuts
// it off. Otherwise torn reports damage.
//
// A power failure can tear only what was not yet synced. So the frame is damaged if it is not in
// the last segment, if its checksums match although its contents are wrong, or if a later frame
// proves its sync: entry 7 is bad, say, and the frame of entry 8 says "synced up to 7".
func (j *Journal) torn(f disk.File, sc *scanner, why error, last bool, r *Recovery) error {
	bad, ok := errors.AsType[*badFrame](why)
	switch {
	case !ok:
		return why
	case !last || bad.sound:
		return damaged(sc.segment, sc.at, sc.next, why)
	}
	at, proof, err := findProof(f, sc)
	switch {
	case err != nil:
		return err
	case at > 0:
		return damaged(sc.segment, sc.at, sc.next, fmt.Errorf("%w; but the frame at offset %d was written when entry %d had been synced",
			why, at, proof.synced))
	}
	r.Torn = &Torn{sc.segment.name(), sc.at, sc.size - sc.at, bad.why}
	return j.cutTorn(f, sc.at)
}

// cutTorn cuts off a torn end.
func (j *Journal) cutTorn(f disk.File, at int64) error {
	if err := j.announceCut(f, at); err != nil {
		return err
	}
	return f.Truncate(at)
}

// searchBytes is how much of a segment findProof reads at a time.
const searchBytes = 1 << 20

// findProof searches past a bad frame for a later header which says that the bad frame
// was safe. It returns the offset 0 if there is none. It tries every offset, because the
// bad frame's length may be the very thing that is wrong.
func findProof(f disk.File, sc *scanner) (at int64, proof header, err error) {
	b := make([]byte, min(searchBytes+frameHeader, sc.size-sc.at))
	for from := sc.at; from+frameHeader <= sc.size; from += searchBytes {
		b = b[:min(int64(len(b)), sc.size-from)]
		if _, err := f.ReadAt(b, from); err != nil && !errors.Is(err, io.EOF) {
			return 0, header{}, err
		}
		for i := 0; i+frameHeader <= len(b); i++ {
			n := bytes.Index(b[i:len(b)-frameHeader+len(frameMagic)], []byte(frameMagic))
			if n < 0 {
				break
			}
			i += n
			h, err := readHeader(b[i:i+frameHeader], sc.seed)
			if err == nil && h.synced >= sc.next {
				return from + int64(i), h, nil
			}
		}
	}
	return 0, header{}, nil
}

// secure makes everything that Open found survive a power failure: the end of the last
// segment, the cut if there was one, and all names. It also removes unfinished files.
//
// The previous process may have ended because a sync failed. Its last entries can then be
// read, but a sync alone would not write them; see disk.Rewriter. So secure writes the end
// of the journal again. It starts at the nearest mark before the first entry whose sync no
// later frame proves.
func (j *Journal) secure(leftovers []string) error {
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
// ago may have existed only in the memory of the operating system, and may be gone now.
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
