package script

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"

	"zeyrho/harness/rig/memdisk"
)

// Memory is an in-memory disk that knows which of its bytes are synced.
type Memory struct {
	*memdisk.Disk
	full   bool
	isCopy bool
}

// ErrPower is the error of a disk that has lost its power.
const ErrPower = syscall.EIO

// NewMemory returns an empty disk.
func NewMemory() *Memory { return &Memory{Disk: memdisk.New()} }

// A Fate decides what is left on a disk when its process ends.
type Fate func(*memdisk.Disk) *memdisk.Disk

// Lost is the fate in which the power fails and everything unsynced is lost.
func Lost(d *memdisk.Disk) *memdisk.Disk { return d.After(nil) }

// Kept is the fate in which everything survives: only the process has ended.
func Kept(d *memdisk.Disk) *memdisk.Disk { return d.Clone() }

// Torn is the fate in which the power fails and part of the unsynced data survives.
func Torn(d *memdisk.Disk) *memdisk.Disk { return d.After(d.Draw(rand.New(rand.NewPCG(5, 5)))) }

// After returns the disk as the next process finds it after the fate f.
func (m *Memory) After(f Fate) *Memory { return &Memory{Disk: f(m.Disk)} }

// Copy returns a backup of the disk, as the command "restore" leaves it. All disks stay in one history.
func (m *Memory) Copy() *Memory { return &Memory{Disk: m.Clone(), isCopy: true} }

// Restores is origin.Origin.Restores. A backup has its first start until a process has ended on it.
func (m *Memory) Restores() (count uint64, firstStart bool) { return 0, m.isCopy }

// DieAt makes the n-th operation from now fail, and all later operations too.
func (m *Memory) DieAt(n int) {
	m.Faults = []memdisk.Fault{{At: m.Ops() + n, Times: 1 << 30, Kind: memdisk.EIO}}
}

// damageEnd does to the end of the journal what a verb says.
func (m *Memory) damageEnd(verb string) {
	last := slices.Max(slices.DeleteFunc(m.Names(), func(name string) bool { return !strings.HasSuffix(name, ".journal") }))
	m.Change(last, func(b []byte) []byte {
		switch lastFrame := bytes.LastIndex(b, []byte("FRAM")); {
		case verb == "rot": // the last byte changes, in a frame that was synced
			b[len(b)-1] ^= 1
		case verb == "tear": // a write broke off at the beginning of a frame
			b = append(b, "FRAM\x10\x00\x00\x00"...)
		case verb == "shorten" && lastFrame > 0: // a cut exactly between two frames leaves no trace
			b = b[:lastFrame]
		}
		return b
	})
}

// Fill sets whether the disk is full.
func (m *Memory) Fill(full bool) { m.full = full }

// Free returns how much space is left. A node asks before it writes.
func (m *Memory) Free() int64 {
	if m.full {
		return 0
	}
	return m.Disk.Free()
}
