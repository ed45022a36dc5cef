package catchup_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/store"
)

// room is a disk of limited size.
type room struct {
	*script.Memory
	size int64
}

func (r *room) Free() int64 {
	free := r.size
	names, _ := r.List()
	for _, name := range names {
		f, _ := r.Open(name)
		size, _ := f.Size()
		free -= size
		f.Close()
	}
	return free
}

// A snapshot must not be started unless all of it fits. Otherwise the half-written file would take the
// space that the log needs, and a failed write stops a node.
func TestASnapshotIsBegunIfThereIsRoomForAllOfIt(t *testing.T) {
	m := cluster06.New(1, store.Config{}).Members[0]
	m.Hold = true
	d := &room{m.Disk, 5 << 20}
	n, err := store.Open(store.Config{Self: 1, Replication: replication.Config{New: &machine.Settings{}}, Catchup: catchup.Config{Every: 1 << 20}}, m, d)
	require.NoError(t, err)
	n.Handle(script.Fill(5, 500<<10))
	n.Handle(nil)
	require.Empty(t, m.Work)
	d.size *= 2
	n.Handle(nil)
	require.Len(t, m.Work, 1)
}

// The store takes a quarter of the disk and is overwritten again and again.
func TestTheLogDoesNotFillTheDiskIfThereIsRoomForASnapshot(t *testing.T) {
	onSmallDisk(t, catchup.Config{Every: 1 << 20}).overwrite(50)
}

// The entries that Config.Keep retains would take five times the size of the disk.
func TestSparedEntriesDoNotFillTheDisk(t *testing.T) {
	onSmallDisk(t, catchup.Config{Every: 1 << 20, Keep: 1000}).overwrite(1)
}

// A second snapshot as large as the first would not fit.
func TestAStoreThatWasEmptiedDoesNotFillTheDisk(t *testing.T) {
	for name, free := range map[string]int64{"plenty of space": 8 << 20, "less than an interval": 4<<20 + 300<<10} {
		t.Run(name, func(t *testing.T) {
			s := onSmallDisk(t, catchup.Config{Every: 1 << 20})
			s.disk.size = 1 << 30
			for _, photo := range script.Fill(100, 100<<10) {
				s.write(photo)
				if _, size := s.Catchup.Saved(); size > 6<<20 {
					break
				}
			}
			s.disk.size += free - s.disk.Free()

			s.deleteAll()
			s.overwrite(1)
		})
	}
}

// The node refuses writes, so nothing but a snapshot can free space.
func TestAFullDiskIsFreedByASmallSnapshot(t *testing.T) {
	s := onSmallDisk(t, catchup.Config{Every: 1 << 30})
	for !s.Replica.Full(0) {
		s.write(script.Fill(1, 100<<10)...)
	}

	s.Catchup.Config.Every = 1 << 20
	s.turn()
	require.False(t, s.Replica.Full(0))
	s.turn() // the node notices
	s.overwrite(1)
}

// lone is a cluster of one node.
type lone struct {
	*store.Node
	t      *testing.T
	member *script.Member
	disk   *room
}

// onSmallDisk returns a node whose disk has 20 MiB.
func onSmallDisk(t *testing.T, c catchup.Config) lone {
	m := cluster06.New(1, store.Config{}).Members[0]
	d := &room{m.Disk, 20 << 20}
	n, err := store.Open(store.Config{
		Self: 1, SegmentSize: 1 << 20, Replication: replication.Config{New: &machine.Settings{}}, Catchup: c,
	}, m, d)
	require.NoError(t, err)
	return lone{n, t, m, d}
}

// turn lets the node handle the inputs and sync, and then runs the background jobs that it has started.
func (s lone) turn(inputs ...any) {
	s.Handle(inputs)
	require.NoError(s.t, s.Sync())
	for m := s.member; len(m.Work) > 0; m.Work = m.Work[1:] {
		m.Work[0].Do()
		s.Handle([]any{m.Work[0].Done})
		require.NoError(s.t, s.Sync())
	}
	require.GreaterOrEqual(s.t, s.disk.Free(), int64(0))
}

// write makes the writes in one turn. None may be refused.
func (s lone) write(writes ...any) {
	last := s.Log.Last().Index + uint64(len(writes))
	s.turn(writes...)
	require.Equal(s.t, last, s.Log.Last().Index, "a write was refused")
	for s.LastApplied < last {
		s.turn()
	}
}

// overwrite writes 20 MiB to a few keys.
func (s lone) overwrite(keys int) {
	writes := script.Fill(keys, 100<<10)
	for i := range 200 {
		s.write(writes[i%keys])
	}
}

// deleteAll deletes every key.
func (s lone) deleteAll() {
	for it := range s.Machine.Map.(catchup.Map).Freeze().All() {
		s.write(s.member.World.Write(s.member, machine.Request{Command: kv.Delete(it.Key)}))
	}
}
