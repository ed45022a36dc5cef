package snapshot

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/tree"
)

// Read reads the snapshot in the named file and returns it with the file's size. A nil error means
// that the whole file is as it was written.
func Read(d disk.Disk, name string) (s State, size int64, err error) {
	f, err := d.Open(name)
	if err != nil {
		return s, 0, err
	}
	defer f.Close()
	size, err = f.Size()
	r := &reader{in: bufio.NewReaderSize(io.NewSectionReader(f, 0, size), blockBytes), err: err}
	s = r.state()
	if r.kind != kindEnd || r.at != size {
		r.fail(fmt.Errorf("%w: it does not end where it should", ErrDamaged))
	}
	if r.err != nil {
		return s, 0, fmt.Errorf("%s: %w", name, r.err)
	}
	return s, size, nil
}

// reader reads blocks. Once err is set, every block is empty.
type reader struct {
	in  *bufio.Reader
	at  int64
	sum uint32 // checksum of everything read so far
	err error

	kind byte
	rest []byte // the unread part of the payload
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// read reads n bytes. Past the end of the file they are zero, so the next checksum fails.
func (r *reader) read(n int) []byte {
	b := make([]byte, n)
	if _, err := io.ReadFull(r.in, b); err != io.EOF && err != io.ErrUnexpectedEOF {
		r.fail(err)
	}
	r.at, r.sum = r.at+int64(n), crc32.Update(r.sum, castagnoli, b)
	return b
}

// check reads a checksum and compares it with the checksum of everything before it.
func (r *reader) check() {
	sum := r.sum
	if binary.LittleEndian.Uint32(r.read(4)) != sum {
		r.fail(fmt.Errorf("%w: the checksum at offset %d does not fit", ErrDamaged, r.at-4))
	}
	r.sum = sum
}

// next reads the next block.
func (r *reader) next() {
	head := r.read(5)
	size := min(binary.LittleEndian.Uint32(head[1:]), maxPayload) // a greater length is damage, too
	r.kind, r.rest = head[0], r.read(int(size))
	r.check()
	if r.err != nil {
		r.kind, r.rest = 0, nil
	}
}

// take takes n bytes from the block.
func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.rest)) {
		r.fail(fmt.Errorf("%w: a block ends too early", ErrDamaged))
		n, r.rest = 0, nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) number() uint64 {
	n, width := binary.Uvarint(r.rest)
	r.take(uint64(cmp.Or(width, -1))) // without a number, this asks for too much and fails
	return n
}

func (r *reader) text() []byte { return r.take(r.number()) }

// more reports whether another record of this kind follows. It moves to the next block if need be.
func (r *reader) more(kind byte) bool {
	for r.kind == kind && len(r.rest) == 0 {
		r.next()
	}
	return r.kind == kind
}

// state reads what writer.state writes. Only the checksums need checking.
func (r *reader) state() (s State) {
	head := r.read(len(magic))
	r.check()
	if string(head) != magic && string(head) != magic2 {
		r.fail(errors.New("it was written by another version of this program; use that one, or choose another directory"))
	}
	r.next()
	s.Position = node.Position{Index: r.number(), Epoch: node.Epoch(r.number())}
	applied := kv.Version(r.number())
	settings, err := machine.ReadSettings(r.text())
	r.fail(err)
	s.ClusterID, s.Sessions.Incarnation, s.Sessions.Limit = settings.Incarnation, settings.Incarnation, settings.Sessions
	for n := r.number(); n > 0 && r.err == nil; n-- {
		s.Epochs = append(s.Epochs, node.Position{Index: r.number(), Epoch: node.Epoch(r.number())})
	}
	for n := r.number(); n > 0 && r.err == nil; n-- {
		s.Members = append(s.Members, Member{ID: node.ID(r.number()), Voter: r.number() == 1, Disk: r.number(), Peer: string(r.text())})
	}
	r.next()
	for r.more(kindSessions) {
		slot := session.Slot{
			ID: session.ID(r.text()), Number: r.number(),
			Result: kv.Result{Status: kv.Status(r.number()), Version: kv.Version(r.number())},
		}
		if string(head) == magic {
			slot.Sum = uint32(r.number())
		}
		s.Sessions.Slots = append(s.Sessions.Slots, slot)
	}
	s.Map = tree.Restore(applied, func(yield func(kv.Item) bool) {
		for r.more(kindItems) && yield(kv.Item{Key: string(r.text()), Version: kv.Version(r.number()), Value: r.text()}) {
		}
	})
	return s
}
