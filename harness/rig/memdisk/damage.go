package memdisk

import "slices"

// The functions in this file do what no contract allows: they change synced data while nobody is
// looking.

// Change replaces a file's content with the result of f. All of it is safe.
func (d *Disk) Change(name string, f func([]byte) []byte) {
	content := f(slices.Clone(d.names[name].content))
	d.names[name] = &inode{name: name, content: content, sizes: []int64{int64(len(content))}}
	d.synced[name] = d.names[name]
}

// Flip flips one bit of the byte at off. Bit 0 is the lowest.
func (d *Disk) Flip(name string, off int64, bit int) {
	d.Change(name, func(b []byte) []byte { b[off] ^= 1 << bit; return b })
}

// Zero writes zeros over a part of a file.
func (d *Disk) Zero(name string, from, to int64) {
	d.Change(name, func(b []byte) []byte { clear(b[from:min(to, int64(len(b)))]); return b })
}

// CutTo keeps only the first size bytes of a file.
func (d *Disk) CutTo(name string, size int64) {
	d.Change(name, func(b []byte) []byte { return b[:size] })
}

// Forget makes a file vanish.
func (d *Disk) Forget(name string) {
	delete(d.names, name)
	d.relist(name)
	delete(d.synced, name)
}
