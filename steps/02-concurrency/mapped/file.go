//go:build unix

package mapped

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"unsafe"

	"zeyrho/steps/support/place"
)

// The file begins with a header. Apart from one word, the published length, it is written
// once and never changes. Numbers are little-endian, except for that word: it uses the
// machine's own byte order, since a file is meant for one machine.
//
//	offset  bytes  what
//	0       8      "zeyrho02"
//	8       4      version of this format: 1
//	12      4      zero
//	16      8      size of the whole file, in bytes
//	24      4      CRC-32C of the first 24 bytes
//	1024    8      the published length: how many bytes of frames are part of the log
//	4096    …      frames, up to the end of the file
//
// The published length has a cache line to itself. Every reader polls it and every writer changes it,
// which would slow down access to any other data in that line (false sharing).
const (
	magic       = "zeyrho02"
	format      = 1
	sumAt       = 24
	publishedAt = 1024
	framesAt    = 4096
)

// Limits on the size of a file, in bytes. A large file is costly: every process reads the whole
// log when it opens the file, and keeps its own copy of the data in a map.
const (
	MinSize     = 8 << 10
	MaxSize     = 16 << 30
	DefaultSize = 64 << 20
)

func header(size int64) []byte {
	b := make([]byte, framesAt)
	copy(b, magic)
	binary.LittleEndian.PutUint32(b[8:], format)
	binary.LittleEndian.PutUint64(b[16:], uint64(size))
	binary.LittleEndian.PutUint32(b[sumAt:], crc32.Checksum(b[:sumAt], castagnoli))
	return b
}

// openOwnFile is like openFile, but refuses a path that another user owns: see place.CheckOwner.
func openOwnFile(path string, size int64) (*os.File, error) {
	if err := place.CheckOwner(path); err != nil {
		return nil, err
	}
	f, err := openFile(path, size)
	if err != nil {
		return nil, place.Explain(err, path)
	}
	if err := place.CheckOwner(path); err != nil { // another user may have created the file since the first check
		f.Close()
		return nil, err
	}
	return f, nil
}

// openFile opens the file at path, creating it first if it does not exist.
func openFile(path string, size int64) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		if err := create(path, size); err != nil {
			return nil, fmt.Errorf("create: %w", explain(err))
		}
		f, err = os.OpenFile(path, os.O_RDWR, 0)
	}
	if err != nil {
		return nil, explain(err)
	}
	return f, nil
}

// explain translates a system error into one of this package's errors, if one fits.
func explain(err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%w: %w", ErrReadOnly, err)
	case errors.Is(err, syscall.EISDIR):
		return fmt.Errorf("%w: it is a directory", ErrForeign)
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT), errors.Is(err, syscall.EFBIG):
		return fmt.Errorf("%w: %w", ErrNoRoom, err)
	}
	return err
}

// create writes a new file under a temporary name, and links it to path only when it is complete, so
// nobody ever opens half a file. If several processes do that at once, one link succeeds, and the
// others use that file. A process that dies meanwhile leaves a *.new file behind.
//
// It fills the file with zeros. A sparse file would take no time to create, but a full disk would then
// show only when a page is first touched, and as a signal (SIGBUS) instead of an error. On file systems
// that copy on write or compress (btrfs, ZFS), even writing the zeros guarantees nothing.
func create(path string, size int64) error {
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*.new")
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("its directory must exist: %w", err)
	}
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if _, err := f.Write(header(size)); err != nil {
		return err
	}
	if _, err := io.CopyN(f, zeros{}, size-framesAt); err != nil {
		return err
	}
	if err := os.Link(f.Name(), path); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("a file system with hard links is needed: %v", err)
	}
	return nil
}

// zeros is an io.Reader that returns an endless stream of bytes with the value 0.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

// check reads the header of f and returns the size of the file, or an error
// that says why f is not a valid file of this store.
func check(f *os.File) (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	if !info.Mode().IsRegular() {
		return 0, fmt.Errorf("%w: it is not a regular file", ErrForeign)
	}
	b := make([]byte, framesAt)
	n, err := f.ReadAt(b, 0)
	if err != nil && err != io.EOF {
		return 0, err
	}
	if !bytes.HasPrefix(b, []byte(magic)) {
		return 0, fmt.Errorf("%w: it does not begin with %q", ErrForeign, magic)
	}
	if n < framesAt {
		return 0, fmt.Errorf("%w: it ends after %d bytes, inside its header", ErrCutShort, n)
	}
	return checkHeader(b, info.Size())
}

// checkName returns an error if the open file f has been removed.
func checkName(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if s, ok := info.Sys().(*syscall.Stat_t); ok && s.Nlink == 0 {
		return ErrRemoved
	}
	return nil
}

func checkHeader(b []byte, actual int64) (int64, error) {
	if v := binary.LittleEndian.Uint32(b[8:]); v != format {
		return 0, fmt.Errorf("%w: its format is %d, but this program reads format %d", ErrFormat, v, format)
	}
	if crc32.Checksum(b[:sumAt], castagnoli) != binary.LittleEndian.Uint32(b[sumAt:]) {
		return 0, fmt.Errorf("%w: header checksum mismatch", ErrDamaged)
	}
	size := int64(binary.LittleEndian.Uint64(b[16:]))
	switch {
	case actual < size:
		return 0, fmt.Errorf("%w: it has %d bytes, but was created with %d", ErrCutShort, actual, size)
	case actual > size:
		return 0, fmt.Errorf("%w: it has %d bytes, but was created with %d", ErrDamaged, actual, size)
	}
	return size, nil
}

// mapping implements Memory. It is the whole file, mapped into memory and shared with the other processes.
//
// The race detector cannot check this memory: it watches only memory that Go allocated, and it cannot
// see other processes. So a clean run says nothing about these bytes. They stay consistent only because
// of the order of the memory writes in Append, which the tests check by stopping Append after each of
// those writes.
type mapping struct{ b []byte }

func mapFile(f *os.File, size int64) (*mapping, error) {
	b, err := syscall.Mmap(int(f.Fd()), 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil, os.NewSyscallError("mmap", err)
	}
	return &mapping{b}, nil
}

func (m *mapping) close() error { return os.NewSyscallError("munmap", syscall.Munmap(m.b)) }

// published returns a pointer to the log's length in the mapped file. Processes synchronise through this one word
// of shared memory. Go's atomic loads and stores work across processes too, because they are processor
// instructions that act on physical memory.
func (m *mapping) published() *atomic.Uint64 {
	return (*atomic.Uint64)(unsafe.Pointer(&m.b[publishedAt]))
}

func (m *mapping) Size() uint64              { return uint64(len(m.b) - framesAt) }
func (m *mapping) Published() uint64         { return m.published().Load() }
func (m *mapping) Publish(length uint64)     { m.published().Store(length) }
func (m *mapping) Read(at uint64, b []byte)  { copy(b, m.b[framesAt+at:]) }
func (m *mapping) Write(at uint64, b []byte) { copy(m.b[framesAt+at:], b) }
