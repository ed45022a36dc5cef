//go:build solution

package journal

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Open opens or creates the journal on d and calls replay for every entry.
func Open(d disk.Disk, c Config, replay func(Entry) error) (*Journal, Recovery, error) {
	j := &Journal{disk: d, config: c.withDefaults()}
	r, err := j.open(replay)
	if err != nil {
		if j.tail != nil {
			j.tail.Close()
		}
		return nil, r, fmt.Errorf("open the journal: %w", err)
	}
	r.Entries, r.Segments = j.last+1-j.First(), len(j.segments)
	return j, r, nil
}

func (j *Journal) open(replay func(Entry) error) (r Recovery, err error) {
	names, err := j.disk.List()
	if err != nil {
		return r, err
	}
	var firsts []uint64
	var unfinished []string
	for _, name := range names {
		if first, ok := begins(name); ok {
			firsts = append(firsts, first)
		} else if _, ok := begins(strings.TrimSuffix(name, ".new")); ok {
			unfinished = append(unfinished, name)
		}
	}
	for i, first := range firsts {
		if err := j.replay(first, i == len(firsts)-1, replay, &r); err != nil {
			return r, err
		}
	}
	if len(firsts) == 0 {
		r.Created = true
		s := &segment{id: j.config.ID, first: 1}
		if err := j.write(s, nil); err != nil {
			return r, err
		}
		if err := j.begin(s, headerSize); err != nil {
			return r, err
		}
	}
	return r, j.settle(unfinished)
}

// begins returns the first entry of the file called name, if that is a journal file.
func begins(name string) (first uint64, ok bool) {
	_, err := fmt.Sscanf(name, "%d.journal", &first)
	return first, err == nil && name == (&segment{first: first}).name()
}

// replay reads a file and makes it the last file.
func (j *Journal) replay(first uint64, last bool, replay func(Entry) error, r *Recovery) error {
	s := &segment{first: first}
	f, err := j.disk.Open(s.name())
	if err != nil {
		return err
	}
	if j.tail != nil {
		j.tail.Close()
	}
	j.tail = f
	if j.size, err = f.Size(); err != nil {
		return err
	}
	if err := j.join(s); err != nil {
		return err
	}
	at, why := j.scan(s, headerSize, replay)
	if _, ok := errors.AsType[wrong](why); ok {
		return &Damage{s.name(), at, j.last + 1, why}
	}
	if t, ok := errors.AsType[torn](why); ok {
		safe, err := j.wasSynced(s, at)
		if err != nil {
			return err
		}
		if safe || !last {
			return &Damage{s.name(), at, j.last + 1, why}
		}
		r.Torn = &Torn{s.name(), at, j.size - at, string(t)}
		why = j.cutOff(at)
	}
	r.Bytes += at
	return why
}

// join checks a file's header and makes sure that the file continues the journal.
func (j *Journal) join(s *segment) error {
	b := make([]byte, headerSize)
	if j.size >= headerSize {
		if _, err := j.tail.ReadAt(b, 0); err != nil {
			return err
		}
	}
	s.id = numbers.Uint64(b[12:])
	format := numbers.Uint32(b[8:])
	whole := string(b[:8]) == "zeyrho04" && numbers.Uint32(b[28:]) == crc32.Checksum(b[:28], castagnoli)
	if whole && format != 1 {
		return fmt.Errorf("%s has format %d: %w", s.name(), format, ErrFormat)
	}
	if !whole || !bytes.Equal(b, s.header()) {
		return &Damage{s.name(), 0, cmp.Or(j.last+1, s.first), errors.New("its header is not right")}
	}
	if len(j.segments) > 0 && (s.id != j.end().id || s.first != j.last+1) {
		return &Damage{s.name(), 0, j.last + 1, errors.New("it does not continue the file before it")}
	}
	j.last, j.synced = s.first-1, s.first-1 // the previous file was synced before this was begun
	j.segments = append(j.segments, s)
	return nil
}

// scan reads the last file, beginning with the frame at offset at. It returns where it
// stopped and why; the error is nil at the end of the file.
func (j *Journal) scan(s *segment, at int64, each func(Entry) error) (int64, error) {
	if each == nil {
		each = func(Entry) error { return nil }
	}
	var buffer []byte
	for at < j.size {
		h, payload, err := s.read(j.tail, at, j.size, j.last+1, &buffer)
		if err != nil {
			return at, err
		}
		next, err := split(h.first, payload, each)
		if err != nil {
			return at, err
		}
		s.frames = append(s.frames, place{h.first, at})
		j.last, j.synced = next-1, h.synced
		at += headerSize + h.length
	}
	return at, nil
}

// wasSynced reports whether a later frame says that the bad frame at offset at had been
// synced.
func (j *Journal) wasSynced(s *segment, at int64) (bool, error) {
	const piece = 1 << 20
	b := make([]byte, min(piece, j.size-at))
	for ; at+headerSize <= j.size; at += piece - headerSize + 1 {
		b = b[:min(int64(len(b)), j.size-at)]
		if _, err := j.tail.ReadAt(b, at); err != nil {
			return false, err
		}
		for rest := b; len(rest) >= headerSize; rest = rest[1:] {
			if rest[0] != 'F' {
				continue
			}
			if h, ok := s.head(rest[:headerSize]); ok && h.synced > j.last {
				return true, nil
			}
		}
	}
	return false, nil
}

func (j *Journal) cutOff(at int64) error {
	if j.config.BeforeCut != nil {
		if err := j.config.BeforeCut(false); err != nil {
			return err
		}
	}
	j.size = at
	return j.tail.Truncate(at)
}

// settle makes sure that everything Open found is on the disk.
func (j *Journal) settle(unfinished []string) error {
	s := j.end()
	if f, ok := j.tail.(disk.Rewriter); ok && j.synced < j.last {
		i := len(s.frames) - 1
		for i > 0 && s.frames[i].entry > j.synced+1 {
			i--
		}
		from, last := s.frames[i], j.last
		if err := f.Rewrite(from.at); err != nil {
			return err
		}
		// Read it again: it may have been in memory only, and lost in the meantime.
		s.frames, j.last = s.frames[:i], from.entry-1
		if at, err := j.scan(s, from.at, nil); err != nil || at != j.size || j.last != last {
			return fmt.Errorf("%s has changed while we were reading it; try again: %w", s.name(), err)
		}
	}
	if err := j.tail.Sync(); err != nil {
		return err
	}
	j.synced = j.last
	names, err := j.disk.List()
	for _, name := range unfinished {
		if err == nil && slices.Contains(names, name) {
			err = j.disk.Remove(name)
		}
	}
	return cmp.Or(err, j.disk.SyncDir())
}
