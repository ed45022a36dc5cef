//go:build solution

package journal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
)

// headerSize is the size of both a file's header and a frame's.
const headerSize = 32

var (
	numbers    = binary.LittleEndian
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
)

// segment is a journal file, with the places of all its frames. They cost 16 bytes of
// memory each, but they make Read, CutBack and the end of Open simple.
type segment struct {
	id, first uint64
	frames    []place
}

// place holds a frame's first entry and its offset.
type place struct {
	entry uint64
	at    int64
}

func (s *segment) name() string { return fmt.Sprintf("%020d.journal", s.first) }

func (s *segment) header() []byte {
	b := numbers.AppendUint32([]byte("zeyrho04"), 1)
	b = numbers.AppendUint64(b, s.id)
	b = numbers.AppendUint64(b, s.first)
	return numbers.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// sum is the checksum of b in this file.
func (s *segment) sum(b []byte) uint32 {
	return crc32.Update(crc32.Checksum(s.header()[12:28], castagnoli), castagnoli, b)
}

// frame returns entries as a frame.
func (s *segment) frame(first, synced uint64, entries [][]byte) []byte {
	var payload []byte
	for _, e := range entries {
		payload = binary.AppendUvarint(payload, uint64(len(e)))
		payload = append(payload, e...)
	}
	b := numbers.AppendUint32([]byte("FRAM"), uint32(len(payload)))
	b = numbers.AppendUint64(b, first)
	b = numbers.AppendUint64(b, synced)
	b = numbers.AppendUint32(b, s.sum(payload))
	b = numbers.AppendUint32(b, s.sum(b))
	return append(b, payload...)
}

// torn says why a frame is not whole. A power failure may be to blame.
type torn string

func (t torn) Error() string { return string(t) }

// wrong says why a frame makes no sense although its checksums match. No power failure does
// that.
type wrong string

func (w wrong) Error() string { return string(w) }

// head is the header of a frame.
type head struct {
	length        int64
	first, synced uint64
	sum           uint32
}

// head reads the header of a frame and reports whether it is valid.
func (s *segment) head(b []byte) (h head, ok bool) {
	if string(b[:4]) != "FRAM" || s.sum(b[:28]) != numbers.Uint32(b[28:]) {
		return h, false
	}
	return head{int64(numbers.Uint32(b[4:])), numbers.Uint64(b[8:]), numbers.Uint64(b[16:]), numbers.Uint32(b[24:])}, true
}

// read reads the frame at an offset, which should begin with the entry next. The payload is
// valid until the next call with the same buffer.
func (s *segment) read(f io.ReaderAt, at, size int64, next uint64, buffer *[]byte) (h head, payload []byte, err error) {
	if size-at < headerSize {
		return h, nil, torn("there are too few bytes for a frame")
	}
	b := make([]byte, headerSize)
	if _, err := f.ReadAt(b, at); err != nil {
		return h, nil, err
	}
	h, ok := s.head(b)
	switch {
	case !ok:
		return h, nil, torn("there is no header of a frame")
	case h.first != next || h.length > MaxFrame:
		return h, nil, wrong(fmt.Sprintf("the frame has %d bytes and begins with entry %d, but entry %d comes next", h.length, h.first, next))
	case h.length > size-at-headerSize:
		return h, nil, torn("the file ends before the frame does")
	}
	if int64(cap(*buffer)) < h.length {
		*buffer = make([]byte, h.length)
	}
	payload = (*buffer)[:h.length]
	if _, err := f.ReadAt(payload, at+headerSize); err != nil {
		return h, nil, err
	}
	if s.sum(payload) != h.sum {
		return h, nil, torn("the checksum of the entries does not match")
	}
	return h, payload, nil
}

// split calls each for every entry of a payload and returns the index that comes next.
func split(next uint64, payload []byte, each func(Entry) error) (uint64, error) {
	for ; len(payload) > 0; next++ {
		n, width := binary.Uvarint(payload)
		if width <= 0 || n > uint64(len(payload)-width) {
			return next, wrong("an entry is longer than its frame")
		}
		end := width + int(n)
		if err := each(Entry{next, payload[width:end:end]}); err != nil {
			return next, err
		}
		payload = payload[end:]
	}
	return next, nil
}
