package mapped

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/codec"
)

// Memory is the shared memory that holds a log. In production it is a mapped file. Tests use a Memory
// that can stop the writer, or let another process run, after any write.
//
// Only the published length is atomic. Other writes to the memory may become visible in any order, even
// byte by byte. But a process that loads a published length also sees everything its writer
// stored before publishing it.
type Memory interface {
	// Size returns the room for frames, in bytes. It never changes.
	Size() uint64
	// Published loads the published length: how many bytes of frames are part of the log.
	Published() uint64
	// Publish stores the published length.
	Publish(length uint64)
	// Read fills b with the bytes that start at the given offset.
	Read(at uint64, b []byte)
	// Write copies b into the memory, starting at the given offset.
	Write(at uint64, b []byte)
}

// frameHeader is the size of a frame's header. A frame holds one command in the log. Numbers are little-endian.
//
//	offset  bytes  what
//	0       4      length of the payload, P
//	4       4      CRC-32C of the payload
//	8       P      the payload: a command as package codec writes it
//	8+P     0-7    zeros up to a multiple of 8, where the next frame begins
const frameHeader = 8

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// frameSize returns how many bytes the frame of a payload takes.
func frameSize(payload uint64) uint64 { return (frameHeader + payload + 7) &^ 7 }

func frame(payload []byte) []byte {
	b := make([]byte, frameSize(uint64(len(payload))))
	binary.LittleEndian.PutUint32(b[0:], uint32(len(payload)))
	binary.LittleEndian.PutUint32(b[4:], crc32.Checksum(payload, castagnoli))
	copy(b[frameHeader:], payload)
	return b
}

// Append adds a payload to the log. The caller must hold the writers' lock. Any error wraps
// ErrFull or ErrDamaged and means that nothing has happened.
//
// Crash safety depends on calling m.Write before m.Publish. The frame is written past the published
// length; then one atomic store makes it part of the log. A writer that dies before that store
// has changed nothing, and the next writer overwrites the remains. After that store, the
// command has happened. There is nothing in between.
func Append(m Memory, payload []byte) error {
	at := m.Published()
	if at > m.Size() {
		return fmt.Errorf("%w: %d bytes are published, and there is room for %d", ErrDamaged, at, m.Size())
	}
	f := frame(payload)
	if uint64(len(f)) > m.Size()-at {
		return fmt.Errorf("%w: %d of %d bytes used, and this write needs %d more", ErrFull, at, m.Size(), len(f))
	}
	m.Write(at, f)
	m.Publish(at + uint64(len(f)))
	return nil
}

// Reader reads a log from the beginning and follows it as it grows. A Reader is not safe
// for concurrent use, but any number of Readers, in any process, can read the same log.
//
// Invariants:
//   - The field at is the offset after the last frame read. It never passes the published length.
//   - The field last counts the frames read. The first frame is version 1, the second is
//     2, so all readers agree on versions without communicating.
//   - Published bytes never change, so a reader never rereads them.
type Reader struct {
	mem  Memory
	at   uint64
	last kv.Version
	buf  []byte // buffer for one frame; reused
}

// NewReader returns a reader at the beginning of the log in m.
func NewReader(m Memory) *Reader { return &Reader{mem: m} }

// Behind reports whether the log has entries that the reader has not seen.
func (r *Reader) Behind() bool { return r.mem.Published() != r.at }

// Next returns the next entry of the log, or false at its end. Any error wraps ErrDamaged
// and leaves the reader where it was.
func (r *Reader) Next() (kv.Entry, bool, error) {
	end := r.mem.Published()
	if end == r.at {
		return kv.Entry{}, false, nil
	}
	payload, err := r.payload(end)
	if err != nil {
		return kv.Entry{}, false, r.damaged(err)
	}
	c, err := codec.Decode(payload)
	if err != nil {
		return kv.Entry{}, false, r.damaged(err)
	}
	r.at += frameSize(uint64(len(payload)))
	r.last++
	return kv.Entry{Version: r.last, Command: c}, true, nil
}

// payload copies the next frame's payload out of the log, whose published length is end. A frame
// that claims to extend past end is refused. The checksum is verified on the copy, not on the shared
// memory, which could change between the check and the use.
func (r *Reader) payload(end uint64) ([]byte, error) {
	if end < r.at || end > r.mem.Size() {
		return nil, fmt.Errorf("the published length is %d, which is impossible", end)
	}
	if end-r.at < frameHeader {
		return nil, fmt.Errorf("only %d bytes are published there", end-r.at)
	}
	head := r.read(r.at, frameHeader)
	size, sum := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint32(head[4:])
	if frameSize(uint64(size)) > end-r.at {
		return nil, fmt.Errorf("its length says %d, and only %d bytes are published there", size, end-r.at)
	}
	payload := r.read(r.at+frameHeader, int(size))
	if crc32.Checksum(payload, castagnoli) != sum {
		return nil, fmt.Errorf("its checksum does not match its %d bytes", size)
	}
	return payload, nil
}

// read copies n bytes out of the log, from the given offset. The copy is valid until the next call.
func (r *Reader) read(at uint64, n int) []byte {
	r.buf = slices.Grow(r.buf[:0], n)[:n]
	r.mem.Read(at, r.buf)
	return r.buf
}

func (r *Reader) damaged(err error) error {
	return fmt.Errorf("%w: entry %d, at byte %d: %w", ErrDamaged, r.last+1, r.at, err)
}
