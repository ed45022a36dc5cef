package models_test

import (
	"sync"
	"sync/atomic"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/disk"
)

// gatedDisk is a disk on which every frame waits at a gate before it is appended.
type gatedDisk struct {
	*memdisk.Disk
	shut    atomic.Bool // false lets every frame through
	waiting atomic.Bool // a frame is at the gate
	gate    chan error  // nil lets the frame through; an error fails the append halfway
	syncing sync.Mutex  // a timer may start a sync, which would otherwise race with After
}

// After returns what a power failure would leave.
func (d *gatedDisk) After(fate memdisk.Fate) *memdisk.Disk {
	d.syncing.Lock()
	defer d.syncing.Unlock()
	return d.Disk.After(fate)
}

// Open implements disk.Disk. A journal appends frames only to files that it has opened.
func (d *gatedDisk) Open(name string) (disk.File, error) {
	f, err := d.Disk.Open(name)
	if err != nil {
		return nil, err
	}
	return gatedFile{f, d}, nil
}

// let lets the waiting append succeed, or fails it with err. It returns once all goroutines are blocked.
func (d *gatedDisk) let(r *round, err error) {
	require.True(r.t, d.waiting.Load(), "requests are waiting, but the store does not write them")
	d.gate <- err
	synctest.Wait()
}

type gatedFile struct {
	disk.File
	d *gatedDisk
}

func (f gatedFile) Append(b []byte) error {
	if !f.d.shut.Load() {
		return f.File.Append(b)
	}
	f.d.waiting.Store(true)
	err := <-f.d.gate
	f.d.waiting.Store(false)
	if err != nil {
		_ = f.File.Append(b[:len(b)/2]) // the append has failed either way
		return err
	}
	return f.File.Append(b)
}

func (f gatedFile) Sync() error {
	f.d.syncing.Lock()
	defer f.d.syncing.Unlock()
	return f.File.Sync()
}
