package storage

import (
	"encoding/binary"
	"fmt"
	"strings"

	"zeyrho/harness/rig/memdisk"
)

// File is a file of a journal, read as the comments of segment.go and frame.go describe it.
type File struct {
	Name        string
	Size        int64
	First, Next uint64 // it holds the entries from First up to, but not including, Next
	Frames      []Frame
}

// Frame is a frame in a File.
type Frame struct {
	At          int64
	First, Next uint64
	Synced      uint64 // the last entry that was safe when the frame was written
}

// header is the size of a file's header, and of a frame's.
const header = 32

// ReadFiles reads the journal on d, oldest file first. It does not verify checksums, and it does not
// count as an operation of the disk.
func ReadFiles(d *memdisk.Disk) (files []File, err error) {
	for _, name := range d.Names() {
		if !strings.HasSuffix(name, ".journal") {
			continue
		}
		f, err := readFile(name, d.Bytes(name))
		if err != nil {
			return nil, fmt.Errorf("%s, a file of an open journal, %w", name, err)
		}
		files = append(files, f)
	}
	return files, nil
}

func readFile(name string, b []byte) (File, error) {
	if len(b) < header {
		return File{}, fmt.Errorf("ends within its header, after %d bytes", len(b))
	}
	first := binary.LittleEndian.Uint64(b[20:])
	f := File{Name: name, Size: int64(len(b)), First: first, Next: first}
	for rest := b[header:]; len(rest) > 0; {
		at := int64(len(b) - len(rest))
		if len(rest) < header || int(binary.LittleEndian.Uint32(rest[4:])) > len(rest)-header {
			return f, fmt.Errorf("has no whole frame at offset %d", at)
		}
		end := header + binary.LittleEndian.Uint32(rest[4:])
		frame := Frame{At: at, First: binary.LittleEndian.Uint64(rest[8:]), Synced: binary.LittleEndian.Uint64(rest[16:])}
		if frame.First != f.Next || frame.Synced >= frame.First {
			return f, fmt.Errorf("should go on with entry %d at offset %d, but has a frame with entry %d that says \"synced up to %d\"", f.Next, at, frame.First, frame.Synced)
		}
		frame.Next = frame.First + countEntries(rest[header:end])
		f.Frames, f.Next, rest = append(f.Frames, frame), frame.Next, rest[end:]
	}
	return f, nil
}

func countEntries(payload []byte) (n uint64) {
	for len(payload) > 0 {
		size, width := binary.Uvarint(payload)
		if width <= 0 || size > uint64(len(payload)-width) {
			break
		}
		payload = payload[width+int(size):]
		n++
	}
	return n
}

// Find returns the frame that holds an entry, and its file.
func Find(files []File, entry uint64) (File, Frame, bool) {
	for _, f := range files {
		for _, frame := range f.Frames {
			if frame.First <= entry && entry < frame.Next {
				return f, frame, true
			}
		}
	}
	return File{}, Frame{}, false
}
