package world_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/site/playground/world"
)

// verdict makes some moves, half a second apart, and returns the violations that the page then shows.
func verdict(t *testing.T, w *world.World, moves string) string {
	t.Helper()
	var s world.State
	for move := range strings.SplitSeq(moves, ",") {
		s = later(t, w, "500ms", move)
	}
	var all []string
	for _, r := range s.Requests {
		if r.Violation != nil {
			all = append(all, r.Violation.Text)
		}
	}
	return strings.Join(all, "\n")
}

var asynchronous = world.Settings{Step: 5, Nodes: 3, Acks: 1}

func TestTheVerdictDoesNotDependOnWhoBelievesThatItLeads(t *testing.T) {
	const lost = "x=2 is lost. n1 acknowledged it, but n3 took over without it."
	const back = "x=2 was lost for a while, but is in the most up-to-date log again."
	w := world.New(asynchronous)
	assert.Equal(t, lost, verdict(t, w, "write n1 x=1,cut n1,write n1 x=2,crash n1,promote n3"))
	assert.Equal(t, lost+" It is still on n1, but n2's log is more up to date.", verdict(t, w, "crash n3,restart n1"))
	assert.Equal(t, back, verdict(t, w, "heal n1,promote n1"))
	assert.Equal(t, back, verdict(t, w, "restart n3,crash n1"))
}

func TestAWriteIsLostWithItsLastDisk(t *testing.T) {
	w := world.New(world.Settings{Step: 7, Nodes: 3})
	assert.Empty(t, verdict(t, w, "cut n1 n3,write n1 x=1,crash n3,crash n1,wipe n2"), "n1's disk still has it")
	assert.Equal(t, "x=1 is lost. n1 acknowledged it, but no disk has it any more.", verdict(t, w, "wipe n1"), "although no node is left to notice")
}

func TestAPaymentIsLostWithEitherGroup(t *testing.T) {
	twoGroups := world.Settings{Step: 8, Nodes: 3, Groups: 2}
	assert.Equal(t, "zoe=100 is lost. n4 acknowledged it, but no disk has it any more.\n"+
		"alice−10 zoe+10 is lost in group b. n4 acknowledged “prepare zoe=110”, but no disk has it any more.",
		verdict(t, world.New(twoGroups), "pay,read zoe,wipe n4,wipe n5,wipe n6"))
	assert.Contains(t, verdict(t, world.New(twoGroups), "pay,read zoe,wipe n1,wipe n2,wipe n3"), "is lost in group a. n1 acknowledged “commit alice=90”")
}

func TestAnotherWriteAtTheSamePositionDoesNotBringALostOneBack(t *testing.T) {
	const twice = "cut n2,promote n2,write n2 x=1,wipe n2,heal n2,restart n2,promote n2,write n2 y=1"
	for _, step := range []int{5, 6} {
		w := world.New(world.Settings{Step: step, Nodes: 3, Acks: 1})
		assert.Contains(t, verdict(t, w, twice+strings.Repeat(",write n2 y=2", 8)), "x=1 is lost.", "step %d", step)
	}
}

func TestASnapshotKeepsAWriteWhosePositionAnotherLogHasReused(t *testing.T) {
	w := world.New(world.Settings{Step: 6, Nodes: 5, Acks: 2})
	verdict(t, w, "cut n2,cut n3,heal n2 n3,promote n2,write n2 x=1")
	verdict(t, w, "wipe n2,heal n2,cut n3,restart n2,promote n2,write n2 y=1")
	s := later(t, w, "500ms", "promote n3")
	x, y := s.Requests[0], s.Requests[1]
	require.Equal(t, x.Receipts[0].Index, y.Receipts[0].Index)
	require.Greater(t, s.Nodes[2].First, x.Receipts[0].Index, "n3 has compacted x=1")
	assert.Equal(t, []string{"ok", "lost"}, []string{x.Kind, y.Kind})
}

func TestOnlyTheHistoryDecidesWhetherAReadIsStale(t *testing.T) {
	w := world.New(asynchronous)
	assert.Equal(t, "Stale read: n1 answered x=1, but x=2 had already been acknowledged.", verdict(t, w, "write n1 x=1,cut n1,promote n2,write n2 x=2,read n1 x"))
	assert.Equal(t, 1, strings.Count(verdict(t, w, "write n1 x=3,read n1 x"), "Stale read"), "x=3 is the latest write, although it is lost")
}

func TestADeadNodeShowsTheLogOnItsDisk(t *testing.T) {
	w := world.New(asynchronous)
	verdict(t, w, "cut n1,write n1 x=1,promote n2")
	s := later(t, w, "1ms", "heal n1")
	for last := func(n world.Node) string { return n.Log[len(n.Log)-1].Text }; last(s.Nodes[0]) == "x=1"; {
		s = later(t, w, "1ms")
	}
	require.True(t, s.Nodes[0].Writes, "n1 has truncated x=1, but only in memory")
	log := later(t, w, "1ms", "crash n1").Nodes[0].Log
	assert.Equal(t, "x=1", log[len(log)-1].Text)
}
