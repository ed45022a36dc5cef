package power

import (
	"os"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// A truncationDetector shows whether a file has been emptied, even if it has since been filled again.
//
// It is a private copy of the file's first page, with a mark in it. When Linux cuts a file, it discards
// every mapped page beyond the new end, private copies included. So the mark goes exactly if a call has
// emptied this file: open with O_TRUNC, ftruncate or truncate, under whatever name. None of them has to
// be watched, and so no signal can interrupt them.
type truncationDetector []byte

const truncationMark = "\x00no file begins with this mark\x00"

// newTruncationDetector returns a detector for f. It reports a truncation at once if f is empty.
func newTruncationDetector(f *os.File) (truncationDetector, error) {
	page, err := unix.Mmap(int(f.Fd()), 0, len(truncationMark), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE)
	if err != nil {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: err}
	}
	ignoringFaults(func() { copy(page, truncationMark) })
	return page, nil
}

// truncated reports whether the file has been emptied. A nil detector reports false.
func (t truncationDetector) truncated() bool {
	intact := t == nil
	if !intact {
		ignoringFaults(func() { intact = string(t) == truncationMark })
	}
	return !intact
}

func (t truncationDetector) remove() {
	_ = unix.Munmap(t) // it fails only for memory that is not mapped, as with a nil detector
}

// ignoringFaults calls access, and cuts it short if it touches a page beyond the end of a mapped file.
func ignoringFaults(access func()) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { _ = recover() }()
	access()
}
