package main

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/exercises/your-own-raft/course"
	"zeyrho/exercises/your-own-raft/course/labrpc"
	tester "zeyrho/exercises/your-own-raft/course/tester1"
)

// choosyRaft installs only snapshots with an even index.
type choosyRaft struct {
	course.Raft
	cuts []int
}

func (r *choosyRaft) Snapshot(index int, _ []byte)                  { r.cuts = append(r.cuts, index) }
func (*choosyRaft) CondInstallSnapshot(_, index int, _ []byte) bool { return index%2 == 0 }

func TestARaftDecidesWhatItInstallsAndIsOfferedNothingOlder(t *testing.T) {
	raft := new(choosyRaft)
	node := course.Adapt(raft)
	assert.True(t, node.Install(1, 200, nil))
	assert.False(t, node.Install(1, 401, nil))
	node.Compact(100, nil)
	node.Compact(300, nil)
	assert.Equal(t, []int{300}, raft.cuts)
}

func TestARaftNeedsNoMethodsForSnapshots(t *testing.T) {
	node := course.Adapt(struct{ course.Raft }{})
	node.Compact(100, nil)
	assert.True(t, node.Install(1, 201, nil))
}

func TestFailuresTakeLongerTheMoreThereAre(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers := labrpc.Peers(2, func(to int, name string, _, _ any) bool { return to == 0 && name == "Vote" })
		takes := func(to, calls int) time.Duration {
			began := time.Now()
			var all sync.WaitGroup
			for range calls {
				all.Go(func() { assert.Equal(t, to == 0, peers[to].Call("Raft.Vote", nil, nil)) })
			}
			all.Wait()
			return time.Since(began)
		}
		assert.Zero(t, takes(0, 100))
		assert.Equal(t, time.Second, takes(1, 100))
		assert.Equal(t, 20*time.Millisecond, takes(1, 1))
	})
}

// memoryDisk remembers everything that was saved.
type memoryDisk []string

func (d *memoryDisk) Save(state, snapshot []byte) {
	*d = append(*d, string(state)+"/"+string(snapshot))
}

func (*memoryDisk) Load() (state, snapshot []byte) { return []byte("a"), []byte("x") }

func TestAPersisterSavesEveryChangeAndNothingElse(t *testing.T) {
	var disk memoryDisk
	p := tester.NewPersister(&disk)
	state := p.ReadRaftState()
	p.Save(state, p.ReadSnapshot())
	for _, letter := range []byte("bbc") {
		state[0] = letter // a Raft may reuse its buffer
		p.SaveRaftState(state)
	}
	p.Save(state, nil)
	assert.Equal(t, memoryDisk{"b/x", "c/x", "c/"}, disk)
}
