// Package dump prints the frames and entries in a journal's files.
//
// It shares no code with package journal, so it is an independent check of that package's
// encoding. The two header types below are the file format, spelt out in Go.
package dump

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"

	"zeyrho/steps/04-journal/disk"
)

// Errors of Journal.
var (
	ErrNone = errors.New("there is no journal here")
	ErrBad  = errors.New("the journal is damaged: see the lines marked BAD")
)

// fileHeader is the header at the start of each journal file.
type fileHeader struct {
	Magic     [8]byte // "zeyrho04"
	Format    uint32
	ID, First uint64
	Sum       uint32
}

// frameHeader is the header of a frame: a batch of entries that were written together.
type frameHeader struct {
	Magic           [4]byte // "FRAM"
	Length          uint32  // length of the payload
	First, Synced   uint64
	PayloadSum, Sum uint32
}

const headerSize = 32 // bytes in either header

// Journal prints the journal on d for people to read, frame by frame. It changes nothing
// and holds one file in memory at a time. The function describe returns the text to print for an entry.
//
// Journal marks a damaged frame as BAD. If a later frame proves that the damaged frame had been synced, Journal
// also prints that later frame. It skips the rest of the damaged file and goes on with the next file. At the end
// it returns an error that wraps ErrBad.
func Journal(w io.Writer, d disk.Disk, describe func(index uint64, data []byte) string) error {
	result := ErrNone
	err := eachFile(d, func(name string, b []byte, first uint64) {
		if err := file(w, name, b, first, describe); result == ErrNone || err != nil {
			result = err
		}
	})
	return cmp.Or(err, result)
}

// BadFiles returns the names of the damaged journal files on d: those for which Journal would print BAD.
func BadFiles(d disk.Disk) (bad []string, err error) {
	err = eachFile(d, func(name string, b []byte, first uint64) {
		if file(io.Discard, name, b, first, func(uint64, []byte) string { return "" }) != nil {
			bad = append(bad, name)
		}
	})
	return bad, err
}

// eachFile calls visit with each file of the journal on d: its name, its contents and the index of its first entry.
func eachFile(d disk.Disk, visit func(name string, b []byte, first uint64)) error {
	names, err := d.List()
	if err != nil {
		return err
	}
	for _, name := range names {
		var first uint64
		if _, err := fmt.Sscanf(name, "%d.journal", &first); err != nil || name != fmt.Sprintf("%020d.journal", first) {
			continue
		}
		f, err := d.Open(name)
		if err != nil {
			return err
		}
		b, err := io.ReadAll(io.NewSectionReader(f, 0, math.MaxInt64))
		if err = errors.Join(err, f.Close()); err != nil {
			return err
		}
		visit(name, b, first)
	}
	return nil
}

func file(w io.Writer, name string, b []byte, next uint64, describe func(index uint64, data []byte) string) error {
	var h fileHeader
	_, err := binary.Decode(b, binary.LittleEndian, &h)
	if err != nil || string(h.Magic[:]) != "zeyrho04" || h.Sum != checksum(0, b[:28]) || h.First != next {
		fmt.Fprintf(w, "%s\n  BAD: this is not the header of a file that begins with entry %d\n", name, next)
		return ErrBad
	}
	fmt.Fprintf(w, "%s  format %d, journal %016x, %d bytes\n", name, h.Format, h.ID, len(b))
	seed := checksum(0, b[12:28]) // these bytes are the file header's ID and First
	for at := headerSize; at < len(b); {
		h, payload, err := frame(b[at:], seed)
		if err == nil && h.First != next {
			err = fmt.Errorf("frame begins with entry %d, expected entry %d", h.First, next)
		}
		if err != nil {
			fmt.Fprintf(w, "  offset %d: BAD: %v\n", at, err)
			printProof(w, b, at, seed, next)
			return ErrBad
		}
		fmt.Fprintf(w, "  offset %d: a frame of %d bytes, written when entry %d was synced\n", at, headerSize+len(payload), h.Synced)
		at += headerSize + len(payload)
		for ; len(payload) > 0; next++ {
			n, width := binary.Uvarint(payload)
			if width <= 0 || n > uint64(len(payload)-width) {
				fmt.Fprintln(w, "    BAD: an entry extends past the end of its frame")
				return ErrBad
			}
			fmt.Fprintf(w, "    %d  %s\n", next, describe(next, payload[width:][:n]))
			payload = payload[width+int(n):]
		}
	}
	return nil
}

// frame returns the header and the payload of the frame at the start of b. If only the
// payload is bad, the header is still valid.
func frame(b []byte, seed uint32) (h frameHeader, payload []byte, err error) {
	if !bytes.HasPrefix(b, []byte("FRAM")) || len(b) < headerSize || binary.LittleEndian.Uint32(b[28:]) != checksum(seed, b[:28]) {
		return h, nil, errors.New("no frame begins here, or its header is bad")
	}
	binary.Decode(b, binary.LittleEndian, &h)
	if end := headerSize + int(h.Length); end > len(b) || h.PayloadSum != checksum(seed, b[headerSize:end]) {
		return h, nil, errors.New("frame checksum mismatch")
	}
	return h, b[headerSize:][:h.Length], nil
}

// printProof looks for proof that a damaged frame had been synced, which would rule out a torn write. The damaged
// frame is at offset bad in b, and the parameter entry is the index of its first entry. The proof is a later frame
// whose field Synced is at least that index. printProof prints the first such frame, if there is one.
func printProof(w io.Writer, b []byte, bad int, seed uint32, entry uint64) {
	for at := bad; at < len(b); at++ {
		if h, _, _ := frame(b[at:], seed); h.Synced >= entry {
			fmt.Fprintf(w, "  offset %d: a later frame, written when entry %d was synced: the bad frame had been synced, so this is corruption\n", at, h.Synced)
			return
		}
	}
}

func checksum(seed uint32, b []byte) uint32 {
	return crc32.Update(seed, crc32.MakeTable(crc32.Castagnoli), b)
}
