package journal

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"

	"zeyrho/steps/04-journal/disk"
)

// A frame is the unit that one Append writes to a segment (one of the journal's files). It consists of a
// 32-byte header and a payload, which holds the appended entries. Numbers are little-endian.
//
//	offset  bytes  what
//	0       4      "FRAM"
//	4       4      length of the payload, N
//	8       8      index of the frame's first entry
//	16      8      index of the last entry known to be synced when this frame was written
//	24      4      checksum of the payload
//	28      4      checksum of the preceding 28 bytes
//	32      N      the payload: for each entry, its length (a uvarint) and then its bytes
//
// Close may append a frame with no entries, only to record that all earlier frames were synced.
//
// The checksums are CRC-32C, seeded with the journal's ID and the segment's first index (see seed). Because
// of the seed, leftover bytes from another file cannot pass as a frame. Nor can a value that a client has
// crafted to look like a frame.
//
// Why two checksums? If only the payload is bad, the header can still be trusted. The header says which
// entries were already synced when the frame was written. A bad entry that was synced must be corruption,
// so Open can tell it from a write that a power failure interrupted.
const (
	frameMagic  = "FRAM"
	frameHeader = 32
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// seed is the starting value of a segment's checksums.
type seed uint32

func newSeed(id, first uint64) seed {
	b := binary.LittleEndian.AppendUint64(nil, id)
	b = binary.LittleEndian.AppendUint64(b, first)
	return seed(crc32.Checksum(b, castagnoli))
}

func (s seed) checksum(b []byte) uint32 { return crc32.Update(uint32(s), castagnoli, b) }

// header is the header of a frame.
type header struct {
	length int    // length of the payload
	first  uint64 // index of the first entry
	synced uint64 // index of the last entry known to be synced when the frame was written
	sum    uint32 // checksum of the payload
}

// appendFrame encodes entries as one frame, and appends the frame to b. The parameter first is the index of
// the frame's first entry. The parameter synced is the index of the last entry known to be on the disk.
func appendFrame(b []byte, s seed, first, synced uint64, entries [][]byte) []byte {
	start := len(b)
	b = append(b, make([]byte, frameHeader)...) // the header is filled in below
	for _, e := range entries {
		b = binary.AppendUvarint(b, uint64(len(e)))
		b = append(b, e...)
	}

	payload := b[start+frameHeader:]
	h := b[start : start+frameHeader]
	copy(h, frameMagic)
	binary.LittleEndian.PutUint32(h[4:], uint32(len(payload)))
	binary.LittleEndian.PutUint64(h[8:], first)
	binary.LittleEndian.PutUint64(h[16:], synced)
	binary.LittleEndian.PutUint32(h[24:], s.checksum(payload))
	binary.LittleEndian.PutUint32(h[28:], s.checksum(h[:28]))
	return b
}

// readHeader reads the header of a frame. Any error is a *badFrame.
func readHeader(b []byte, s seed) (header, error) {
	switch {
	case string(b[:4]) != frameMagic:
		return header{}, bad("no frame begins here")
	case s.checksum(b[:28]) != binary.LittleEndian.Uint32(b[28:]):
		return header{}, bad("frame header checksum mismatch")
	}
	h := header{
		length: int(binary.LittleEndian.Uint32(b[4:])),
		first:  binary.LittleEndian.Uint64(b[8:]),
		synced: binary.LittleEndian.Uint64(b[16:]),
		sum:    binary.LittleEndian.Uint32(b[24:]),
	}
	if h.length > MaxFrame {
		return header{}, malformed("frame is too large: %d bytes, the limit is %d", h.length, MaxFrame)
	}
	return h, nil
}

// entries passes every entry in payload to the callback. It returns the index that follows the last entry's.
// The caller must have verified the payload's checksum.
func (h header) entries(payload []byte, each func(Entry) error) (next uint64, err error) {
	next = h.first
	for len(payload) > 0 {
		n, width := binary.Uvarint(payload)
		if width <= 0 || n > uint64(len(payload)-width) {
			return next, malformed("an entry extends past the end of its frame")
		}
		end := width + int(n)
		if err := each(Entry{next, payload[width:end:end]}); err != nil {
			return next, &callbackError{err}
		}
		payload = payload[end:]
		next++
	}
	return next, nil
}

// badFrame says why some bytes are not a frame, or not the frame that should come next.
type badFrame struct {
	why            string
	checksumsMatch bool // true if the checksums are valid, so the frame was written completely
}

func (b *badFrame) Error() string { return b.why }

// bad returns the error for bytes that are incomplete or fail a check.
func bad(format string, args ...any) error {
	return &badFrame{why: fmt.Sprintf(format, args...)}
}

// malformed returns the error for a frame that is invalid although its checksums match.
func malformed(format string, args ...any) error {
	return &badFrame{why: fmt.Sprintf(format, args...), checksumsMatch: true}
}

// scanner reads the frames of a segment in order. It holds one frame in memory at a time.
type scanner struct {
	segment segment
	seed    seed  // starting value of the segment's checksums
	size    int64 // size of the file
	offset  int64 // where the next frame begins
	next    uint64
	synced  uint64 // index of the last synced entry, according to the header of the last frame read
	in      *bufio.Reader
	header  [frameHeader]byte
	payload []byte
}

// newScanner returns a scanner for segment s, whose file is f. It begins at the given frame.
func newScanner(s segment, f disk.File, from mark) (*scanner, error) {
	size, err := f.Size()
	if err != nil {
		return nil, err
	}
	at := min(from.at, size)
	in := io.NewSectionReader(f, at, size-at)
	return &scanner{segment: s, seed: s.seed(), size: size, offset: at, next: from.entry, synced: from.entry - 1, in: bufio.NewReaderSize(in, int(min(256<<10, size-at)))}, nil
}

// frame reads the next frame and passes its entries to the callback. At the end of the file
// it returns io.EOF. If the frame is bad, it returns a *badFrame and leaves s.offset at the start
// of that frame. The callback never sees an entry from a frame whose checksums do not match.
func (s *scanner) frame(each func(Entry) error) error {
	h, err := s.read()
	if err != nil {
		return err
	}
	if s.next, err = h.entries(s.payload, each); err != nil {
		return err
	}
	s.offset += frameHeader + int64(h.length)
	s.synced = h.synced
	return nil
}

// callbackError wraps an error that the caller's per-entry callback returned. A callback can return any error,
// even io.EOF. Without the wrapper, that error could be mistaken for one of the scanner's own.
type callbackError struct{ error }

func (s *callbackError) Unwrap() error { return s.error }

// read reads the next frame into s.payload.
func (s *scanner) read() (header, error) {
	left := s.size - s.offset
	switch {
	case left == 0:
		return header{}, io.EOF
	case left < frameHeader:
		return header{}, bad("frame is too short: %d bytes", left)
	}
	if _, err := io.ReadFull(s.in, s.header[:]); err != nil {
		return header{}, err
	}
	h, err := readHeader(s.header[:], s.seed)
	switch {
	case err != nil:
		return h, err
	case h.first != s.next:
		return h, malformed("frame begins with entry %d, expected entry %d", h.first, s.next)
	case int64(h.length) > left-frameHeader:
		return h, bad("the file ends inside a frame of %d bytes", h.length)
	}
	if cap(s.payload) < h.length {
		s.payload = make([]byte, h.length)
	}
	s.payload = s.payload[:h.length]
	if _, err := io.ReadFull(s.in, s.payload); err != nil {
		return h, err
	}
	if s.seed.checksum(s.payload) != h.sum {
		return h, bad("frame checksum mismatch")
	}
	return h, nil
}
