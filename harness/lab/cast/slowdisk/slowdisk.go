// Package slowdisk is a disk for stories, which reports what it does and can stop halfway.
package slowdisk

import (
	"bytes"
	"slices"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/rig/memdisk"
)

// Disk is a simulated disk whose syncs can be held up.
type Disk struct {
	*memdisk.Disk
	Syncing *cast.Pause // reached when a sync has begun and has made nothing safe yet

	cast *cast.Cast
}

// New returns an empty disk.
func New(c *cast.Cast) *Disk { return wrap(c, memdisk.New()) }

func wrap(c *cast.Cast, d *memdisk.Disk) *Disk { return &Disk{d, c.NewPause(), c} }

// Watch shows every later write and sync in the story.
func (d *Disk) Watch() {
	d.Before = func(op memdisk.Op) {
		if d.cast.T.Context().Err() != nil {
			return // the story is over, and its store is closing
		}
		switch op.Kind {
		case memdisk.Append:
			d.cast.Show("disk: write %d bytes at offset %d", op.Size, op.Off)
		case memdisk.Truncate:
			d.cast.Show("disk: truncate the file to %d bytes", op.Off)
		case memdisk.Sync:
			d.cast.Show("disk: sync")
			d.Syncing.Here()
		}
	}
}

// FailNextWrite makes the next write run out of space after 20 bytes.
func (d *Disk) FailNextWrite() {
	d.Faults = []memdisk.Fault{{At: d.Ops() + 1, Kind: memdisk.NoSpace, Keep: 20}}
}

// FailNextSync makes the sync of the next write fail as on Linux: a second sync succeeds, and writes nothing.
func (d *Disk) FailNextSync() {
	d.Faults = []memdisk.Fault{{At: d.Ops() + 2, Kind: memdisk.FailedSync}}
}

// Killed returns the disk as the next process finds it after kill -9.
func (d *Disk) Killed() *Disk { return wrap(d.cast, d.Clone()) }

// Powerless returns the disk after a power failure that has taken everything unsynced.
func (d *Disk) Powerless() *Disk { return wrap(d.cast, d.After(nil)) }

// Torn returns the disk after a power failure that has taken half of the last file's unsynced bytes.
func (d *Disk) Torn() *Disk {
	name := slices.Max(d.Names())
	safe, written := len(d.After(nil).Bytes(name)), len(d.Bytes(name))
	after := d.Killed()
	after.CutTo(name, int64(safe+written)/2)
	return after
}

// Garbled is like Killed, but one bit has flipped where a file holds text.
func (d *Disk) Garbled(text string) *Disk {
	after := d.Killed()
	for _, name := range d.Names() {
		if at := bytes.Index(d.Bytes(name), []byte(text)); at >= 0 {
			after.Flip(name, int64(at), 0)
		}
	}
	return after
}

// FailAfterReading makes one operation fail: the next after the first read whose bytes hold text.
func (d *Disk) FailAfterReading(text string) {
	files := d.Clone()
	d.Before = func(op memdisk.Op) {
		at := int64(bytes.Index(files.Bytes(op.Name), []byte(text)))
		readsText := op.Kind == memdisk.Read && op.Off <= at && at < op.Off+int64(op.Size)
		if readsText && d.Faults == nil {
			d.Faults = []memdisk.Fault{{At: op.N + 1, Kind: memdisk.EIO}}
		}
	}
}
