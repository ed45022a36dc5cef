// Package memdisk simulates a disk that can lose power and return errors.
//
// A Disk keeps its files in memory, and distinguishes what was written from what was synced. A
// power failure decides about everything in between. A Fate is one such decision, and After returns
// the disk as it is found when the power is back. The contract is the one in steps/04-journal/disk,
// taken at its word and no kinder:
//
//   - Unsynced bytes are kept or lost in sectors of 512 bytes, in any combination. A sector that
//     was written several times may be found in any of its states. A file may have any length it
//     had since its last sync, or end at a sector boundary in between. Missing bytes read as zeros.
//   - Unsynced names are kept or lost one change at a time. Changes that build on each other (a
//     file is created, then renamed) survive in order; others survive in any combination. A file
//     system with an ordered journal would lose only the last few, but POSIX promises no such
//     thing, and a store that relies on it will one day meet the other kind. Syncing a file does
//     nothing for its name.
//   - Synced data stays, and so does its length.
//
// Faults make operations fail. A bit that rots and a sync that lies both break the contract, but
// they are here too, so that you can see what they do.
//
// A Disk has no randomness of its own and no clock: what happens is a function of the calls. A copy
// taken Before an operation is the disk at that moment, and nothing the program does afterwards can
// change it. That is how the power is cut in the middle of a program: the program runs on, in a
// world that nobody is watching.
package memdisk

import (
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"zeyrho/steps/04-journal/disk"
)

// Sector is how many bytes a disk writes whole or not at all.
const Sector = 512

// Disk is a disk.Disk in memory, for use by one goroutine.
//
// Invariants:
//   - A read returns what was last written, synced or not.
//   - Applying all of pending to synced gives names.
//   - Two disks never change each other's files, though they may share bytes.
type Disk struct {
	// Before, if set, is called before every operation. It may copy the disk but must not use it.
	Before func(Op)
	// Faults hit the operations whose numbers they name.
	Faults []Fault

	names   map[string]*inode // the names that a program sees
	listed  []string          // the keys of names, in order; nil if nobody has asked for them yet
	synced  map[string]*inode // the names as of the last SyncDir
	pending []rename          // name changes since then
	ops     int               // how many operations there were
	hits    int               // how many of them a fault has hit
	read    int               // bytes read
	locked  bool

	unsafe   []*inode // every file that is not safe, and perhaps others
	hash     uint64   // a hash of everything done, apart from unhashed
	unhashed []byte
}

// rename is one change to the directory: a file goes from one name to another. An empty from
// creates the file, and an empty to removes it.
type rename struct {
	node     *inode
	from, to string
	stuck    bool // its sync failed, and no later sync will write it
}

// New returns an empty disk.
func New() *Disk {
	return &Disk{names: map[string]*inode{}, synced: map[string]*inode{}}
}

// Clone returns the disk as the next program finds it after the current program has been killed: nothing is
// lost, and nothing more is synced. The copy counts its operations from 1.
func (d *Disk) Clone() *Disk {
	c := New()
	copies := map[*inode]*inode{}
	twin := func(n *inode) *inode {
		if copies[n] == nil {
			copies[n] = n.clone()
			c.unsafe = append(c.unsafe, copies[n])
		}
		return copies[n]
	}
	for name, n := range d.names {
		c.names[name] = twin(n)
	}
	for name, n := range d.synced {
		c.synced[name] = twin(n)
	}
	for _, r := range d.pending {
		r.node = twin(r.node)
		c.pending = append(c.pending, r)
	}
	return c
}

// Free returns the free space, so that a program can ask before it tries to write.
func (d *Disk) Free() int64 {
	for _, f := range d.Faults {
		if f.Kind == NoSpace && f.hits(Op{N: d.ops + 1, Kind: Append}) {
			return 0
		}
	}
	return 1 << 40
}

// begin counts an operation. It returns the fault that hits it, if any, and the error that the
// program gets.
func (d *Disk) begin(op Op) (fault Fault, err error) {
	d.ops++
	op.N = d.ops
	for _, f := range d.Faults {
		if f.hits(op) {
			fault, err, op.Fault = f, f.err(op), f.Kind
			d.hits++
			break
		}
	}
	if d.Before != nil {
		d.Before(op)
	}
	d.mixOp(op)
	return fault, err
}

// beginOn is begin for an operation on a file that must exist. It returns that file.
func (d *Disk) beginOn(op Op) (*inode, error) {
	if _, err := d.begin(op); err != nil {
		return nil, err
	}
	if n := d.names[op.Name]; n != nil {
		return n, nil
	}
	return nil, &fs.PathError{Op: string(op.Kind), Path: op.Name, Err: fs.ErrNotExist}
}

// Ops returns the number of operations so far.
func (d *Disk) Ops() int { return d.ops }

// ReadBytes returns the number of bytes read so far.
func (d *Disk) ReadBytes() int { return d.read }

// Hits returns how many operations a fault has hit.
func (d *Disk) Hits() int { return d.hits }

// Create implements disk.Disk.
func (d *Disk) Create(name string) (disk.File, error) {
	if _, err := d.begin(Op{Kind: Create, Name: name}); err != nil {
		return nil, err
	}
	if strings.Contains(name, "/") || name == "" {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	}
	if d.names[name] != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrExist}
	}
	n := &inode{name: name, sizes: []int64{0}}
	d.move(rename{node: n, to: name})
	return &file{d: d, node: n}, nil
}

// Open implements disk.Disk.
func (d *Disk) Open(name string) (disk.File, error) {
	n, err := d.beginOn(Op{Kind: Open, Name: name})
	if err != nil {
		return nil, err
	}
	return &file{d: d, node: n}, nil
}

// Rename implements disk.Disk.
func (d *Disk) Rename(from, to string) error {
	n, err := d.beginOn(Op{Kind: Rename, Name: from, To: to})
	if err == nil && from != to {
		d.move(rename{node: n, from: from, to: to})
	}
	return err
}

// Remove implements disk.Disk.
func (d *Disk) Remove(name string) error {
	n, err := d.beginOn(Op{Kind: Remove, Name: name})
	if err == nil {
		d.move(rename{node: n, from: name})
	}
	return err
}

// move changes a name, until further notice.
func (d *Disk) move(r rename) {
	r.apply(d.names)
	d.relist(r.from)
	d.relist(r.to)
	d.pending = append(d.pending, r)
	if r.to != "" {
		r.node.name = r.to
	}
}

// relist brings listed up to date with one name. Sorting all names again would take most of the time
// of a run with many files.
func (d *Disk) relist(name string) {
	if d.listed == nil {
		return
	}
	i, listed := slices.BinarySearch(d.listed, name)
	switch exists := d.names[name] != nil; {
	case exists && !listed:
		d.listed = slices.Insert(d.listed, i, name)
	case listed && !exists:
		d.listed = slices.Delete(d.listed, i, i+1)
	}
}

// apply makes the change r in names.
func (r rename) apply(names map[string]*inode) {
	delete(names, r.from)
	if r.to != "" {
		names[r.to] = r.node
	}
}

// fits reports whether r can be applied to names: the file it moves must be there, and the name it
// creates must be free.
func (r rename) fits(names map[string]*inode) bool {
	if r.from == "" {
		return names[r.to] == nil
	}
	return names[r.from] == r.node
}

// List implements disk.Disk.
func (d *Disk) List() ([]string, error) {
	if _, err := d.begin(Op{Kind: List}); err != nil {
		return nil, err
	}
	return d.Names(), nil
}

// Names is List for an outside observer: it does not count as an operation.
func (d *Disk) Names() []string {
	if len(d.listed) == 0 {
		d.listed = slices.Sorted(maps.Keys(d.names))
	}
	return slices.Clone(d.listed)
}

// Bytes returns a file's content. It does not count as an operation either.
func (d *Disk) Bytes(name string) []byte {
	if n := d.names[name]; n != nil {
		return slices.Clone(n.content)
	}
	return nil
}

// Used returns the total size of all files. It does not count as an operation either.
func (d *Disk) Used() (bytes int) {
	for _, n := range d.names {
		bytes += len(n.content)
	}
	return bytes
}

// SyncDir implements disk.Disk.
func (d *Disk) SyncDir() error {
	f, err := d.begin(Op{Kind: SyncDir})
	if err != nil || f.Kind == Lie {
		for i := range d.pending {
			d.pending[i].stuck = d.pending[i].stuck || f.Kind == FailedSync
		}
		return err
	}
	// A stuck change stays pending, and so does every change that builds on it.
	var left []rename
	for _, r := range d.pending {
		if r.stuck || !r.fits(d.synced) {
			r.stuck = true
			left = append(left, r)
			continue
		}
		r.apply(d.synced)
	}
	d.pending = left
	return nil
}

// Lock implements disk.Disk. Locks die with the program that holds them.
func (d *Disk) Lock() (io.Closer, error) {
	if d.locked {
		return nil, disk.ErrLocked
	}
	d.locked = true
	return closer(func() error { d.locked = false; return nil }), nil
}

type closer func() error

func (c closer) Close() error { return c() }
