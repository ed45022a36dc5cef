package memdisk

import (
	"fmt"
	"io"
	"io/fs"
	"slices"

	"zeyrho/steps/04-journal/disk"
)

// inode is a file, whatever it is called.
//
// Invariants:
//   - sizes begins with the safe length and ends with the length of content.
//   - A sector that is not in sectors is the same on the disk as in content.
type inode struct {
	name    string // its latest name
	content []byte // what a read returns
	sizes   []int64
	sectors []sector // sorted by index
}

// sector is a part of a file that may be found in more than one state.
type sector struct {
	index    int
	versions [][]byte // the whole file in each state, from the safe one to the current one
	dirty    bool     // whether a sync will write it
}

func (n *inode) clone() *inode {
	c := &inode{name: n.name, content: slices.Clip(n.content), sizes: slices.Clone(n.sizes), sectors: slices.Clone(n.sectors)}
	for i := range c.sectors {
		c.sectors[i].versions = slices.Clip(c.sectors[i].versions)
	}
	return c
}

// safe reports whether the file's bytes and length are all on the disk.
func (n *inode) safe() bool { return len(n.sectors) == 0 && len(n.sizes) == 1 }

// write replaces the file's content. One of the old and the new content must be a prefix of the
// other, and neither may be modified afterwards.
func (n *inode) write(content []byte) {
	n.change(content, min(len(n.content), len(content)), max(len(n.content), len(content)))
}

// change replaces the file's content by one that differs only between two offsets.
func (n *inode) change(content []byte, from, to int) {
	for i := from / Sector; i*Sector < to; i++ {
		at, found := slices.BinarySearchFunc(n.sectors, i, func(s sector, i int) int { return s.index - i })
		if !found {
			n.sectors = slices.Insert(n.sectors, at, sector{index: i, versions: append(make([][]byte, 0, 2), n.content)})
		}
		s := &n.sectors[at]
		s.versions, s.dirty = append(s.versions, content), true
	}
	if len(content) != len(n.content) {
		n.sizes = append(n.sizes, int64(len(content)))
	}
	n.content = content
}

// rewrite marks the unsafe sectors from an offset on as dirty again, as if the same bytes were
// written to the same place.
func (n *inode) rewrite(from int64) {
	for i, s := range n.sectors {
		n.sectors[i].dirty = s.dirty || int64(s.index+1)*Sector > from
	}
}

// sync makes the dirty sectors safe. Sectors that an earlier sync gave up stay undecided.
func (n *inode) sync() {
	n.sectors = slices.DeleteFunc(n.sectors, func(s sector) bool { return s.dirty || s.index*Sector >= len(n.content) })
	n.sizes = append(n.sizes[:0], int64(len(n.content)))
}

// giveUp is a failed sync: the sectors are no longer dirty, but they are not safe either.
func (n *inode) giveUp() {
	for i := range n.sectors {
		n.sectors[i].dirty = false
	}
}

// file is an open file.
type file struct {
	d      *Disk
	node   *inode
	closed bool
}

func (f *file) begin(op Op) (Fault, error) {
	if f.closed {
		return Fault{}, &fs.PathError{Op: string(op.Kind), Path: f.node.name, Err: fs.ErrClosed}
	}
	if op.Kind.Changes() && f.node.safe() {
		f.d.unsafe = append(f.d.unsafe, f.node)
	}
	op.Name = f.node.name
	return f.d.begin(op)
}

// ReadAt implements disk.File.
func (f *file) ReadAt(b []byte, off int64) (int, error) {
	_, err := f.begin(Op{Kind: Read, Off: off, Size: len(b)})
	switch {
	case err != nil:
		return 0, err
	case off < 0:
		return 0, &fs.PathError{Op: "read", Path: f.node.name, Err: fs.ErrInvalid}
	case off > int64(len(f.node.content)):
		return 0, io.EOF
	}
	n := copy(b, f.node.content[off:])
	f.d.read += n
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// Append implements disk.File.
func (f *file) Append(b []byte) error {
	size := len(f.node.content)
	fault, err := f.begin(Op{Kind: Append, Off: int64(size), Size: len(b)})
	if f.closed {
		return err
	}
	if err != nil {
		b = b[:min(fault.Keep, len(b))]
	}
	f.d.unhashed = append(f.d.unhashed, b...)
	content := f.node.content
	if cap(content)-size < len(b) {
		content = slices.Grow(content, size+len(b)) // double it: most files only grow
	}
	f.node.write(append(content, b...))
	return err
}

// WriteAt implements io.WriterAt, for programs that write into the middle of a file. The steps only append.
func (f *file) WriteAt(b []byte, off int64) (int, error) {
	size := len(f.node.content)
	if gap := int(off) - size; gap >= 0 {
		return len(b), f.Append(append(make([]byte, gap, gap+len(b)), b...))
	}
	if _, err := f.begin(Op{Kind: Rewrite, Off: off, Size: len(b)}); err != nil {
		return 0, err
	}

	f.d.unhashed = append(f.d.unhashed, b...)
	end := int(off) + len(b)
	content := slices.Concat(f.node.content[:off], b, f.node.content[min(end, size):])
	f.node.change(content, int(off), end)
	return len(b), nil
}

// Truncate implements disk.File. Unlike truncate(2), it never makes a file longer.
func (f *file) Truncate(size int64) error {
	_, err := f.begin(Op{Kind: Truncate, Off: size})
	switch {
	case err != nil:
		return err
	case size < 0 || size > int64(len(f.node.content)):
		return &fs.PathError{Op: "truncate", Path: f.node.name, Err: fs.ErrInvalid}
	}
	f.node.write(slices.Clone(f.node.content[:size]))
	return nil
}

// Rewrite implements disk.Rewriter.
func (f *file) Rewrite(from int64) error {
	_, err := f.begin(Op{Kind: Rewrite, Off: from, Size: len(f.node.content) - int(from)})
	if err == nil {
		f.node.rewrite(from)
	}
	return err
}

// Size implements disk.File.
func (f *file) Size() (int64, error) {
	if f.closed {
		return 0, &fs.PathError{Op: "stat", Path: f.node.name, Err: fs.ErrClosed}
	}
	return int64(len(f.node.content)), nil
}

// Sync implements disk.File.
func (f *file) Sync() error {
	fault, err := f.begin(Op{Kind: Sync})
	switch {
	case fault.Kind == FailedSync:
		f.node.giveUp()
	case err == nil && fault.Kind != Lie:
		f.node.sync()
		f.d.unsafe = slices.DeleteFunc(f.d.unsafe, (*inode).safe)
	}
	if err == nil && f.d.names[f.node.name] != f.node {
		return fmt.Errorf("%s: %w", f.node.name, disk.ErrRemoved)
	}
	return err
}

// Close implements disk.File.
func (f *file) Close() error {
	if f.closed {
		return &fs.PathError{Op: "close", Path: f.node.name, Err: fs.ErrClosed}
	}
	f.closed = true
	return nil
}
