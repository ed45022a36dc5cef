package power

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// pageSize is the unit in which the kernel writes a file to the disk.
var pageSize = int64(os.Getpagesize())

var zeros = make([]byte, pageSize)

// byteRange is the bytes of a file from one offset up to another.
type byteRange struct{ from, to int64 }

// overlaps reports whether s and other have a byte in common.
func (s byteRange) overlaps(other byteRange) bool {
	return max(s.from, other.from) < min(s.to, other.to)
}

// maxOffset is an offset beyond the end of every file.
const maxOffset = math.MaxInt64 / 4

var wholeFile = byteRange{0, maxOffset}

// contents is what a file holds. Databases reserve many megabytes that they have not written yet, so
// pages of zeros are left out.
type contents struct {
	Size  int64
	Pages map[int64][]byte // by offset; the last page is filled up with zeros
}

// update gives c the size of f, and those pages of f that s touches.
func (c *contents) update(f *os.File, s byteRange) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	before := c.Pages
	from, to := pageStart(s.from), min(s.to, info.Size())
	if s == wholeFile { // the usual case
		*c = contents{info.Size(), make(map[int64][]byte, len(before))}
	} else {
		*c = c.resized(info.Size())
		maps.DeleteFunc(c.Pages, func(at int64, _ []byte) bool { return from <= at && at < to })
	}

	buffer := buffers.Get().(*[readSize]byte)
	defer buffers.Put(buffer)
	for from < to {
		start, end := from, to
		if to-from > readSize { // in less, looking for holes costs more than reading them
			start, end = nextData(f, from, to)
		}
		if start == end {
			break
		}
		start = pageStart(start)
		from = min(pageStart(end+pageSize-1), start+readSize)
		data := buffer[:from-start]
		n, err := f.ReadAt(data[:min(from, c.Size)-start], start)
		if err != nil && !errors.Is(err, io.EOF) { // the program may be cutting the file
			return err
		}
		clear(data[n:])
		for at := start; at < from; at += pageSize {
			page := data[at-start:][:pageSize]
			if bytes.Equal(page, before[at]) {
				c.setPage(at, before[at])
			} else {
				c.setPage(at, bytes.Clone(page))
			}
		}
	}
	return nil
}

// readSize is how much of a file is read at once. Every sync reads all of it, and most pages have not changed, so
// they are read into a buffer that is used again.
const readSize = 256 << 10

var buffers = sync.Pool{New: func() any { return new([readSize]byte) }}

// pageStart returns the offset of the page that holds a byte.
func pageStart(offset int64) int64 { return offset - offset%pageSize }

// sectorStart returns the offset of the sector that holds a byte.
func sectorStart(offset int64) int64 { return offset - offset%sectorSize }

// sector returns the sector that begins at offset.
func (c contents) sector(offset int64) []byte {
	page := c.Pages[pageStart(offset)]
	if page == nil {
		page = zeros
	}
	return page[offset%pageSize:][:sectorSize]
}

// setSectors replaces these sectors. It copies their pages, which other contents may share.
func (c contents) setSectors(sectors map[int64][]byte) {
	for offset, sector := range sectors {
		page := make([]byte, pageSize)
		copy(page, c.Pages[pageStart(offset)])
		copy(page[offset%pageSize:], sector)
		c.setPage(pageStart(offset), page)
	}
}

func (c contents) setPage(at int64, page []byte) {
	if bytes.Equal(page, zeros) {
		delete(c.Pages, at)
	} else {
		c.Pages[at] = page
	}
}

// nextData returns the first stretch from offset up to limit that is not a hole. It is empty if there is none.
func nextData(f *os.File, offset, limit int64) (start, end int64) {
	start, err := f.Seek(offset, unix.SEEK_DATA)
	if errors.Is(err, unix.ENXIO) || start >= limit {
		return limit, limit
	}
	if err != nil { // the file system knows no holes
		return offset, limit
	}
	end, err = f.Seek(start, unix.SEEK_HOLE)
	if err != nil || end <= start {
		return start, limit
	}
	return start, min(end, limit)
}

// resized returns a copy of c that is cut off, or filled up with zeros.
func (c contents) resized(size int64) contents {
	c = c.zeroed(byteRange{size, maxOffset})
	c.Size = size
	return c
}

// zeroed returns a copy of c with zeros in s.
func (c contents) zeroed(s byteRange) contents {
	result := contents{c.Size, make(map[int64][]byte, len(c.Pages))}
	for at, page := range c.Pages {
		if from, to := max(s.from-at, 0), min(s.to-at, pageSize); from < to {
			page = bytes.Clone(page)
			clear(page[from:to])
		}
		result.setPage(at, page)
	}
	return result
}

func (c contents) equal(other contents) bool {
	return c.Size == other.Size && maps.EqualFunc(c.Pages, other.Pages, bytes.Equal)
}

// extends reports whether c is earlier with something appended. Space that was only reserved does not count.
func (c contents) extends(earlier contents) bool {
	return c.Size > earlier.Size && c.Pages[pageStart(c.Size-1)] != nil && c.resized(earlier.Size).equal(earlier)
}

func (c contents) writeTo(f *os.File) error {
	for at, page := range c.Pages {
		if _, err := f.WriteAt(page, at); err != nil {
			return err
		}
	}
	return f.Truncate(c.Size)
}
