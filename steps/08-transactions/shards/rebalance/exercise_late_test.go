package rebalance_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// Two movers plan at the same time, and both pass the check before either plan is logged.
func TestALatePlanWithTheSameNumberIsRefused(t *testing.T) {
	s := newStore(t, "", "m")
	other, err := s.maps["a"].State.ShardMap.Shift(rebalance.Group{Name: "b", From: "c"})
	require.NoError(t, err)
	s.plan("b", "p")

	late := rebalance.Entry{Do: rebalance.Plan, Move: other}
	s.checkAnswer("a", late, kv.Conflict, `Move 1 makes b begin at "p". A second plan has the same number, but its Goal is "c".`)
	require.Equal(t, "p", s.maps["a"].State.Move.Goal.From, "the refused plan has replaced the first")
}

// Two movers finish the same move, and the slower one's copy arrives when clients write again.
func TestALateCopyChangesNothing(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "old")
	m := s.plan("b", "p", rebalance.Freeze)
	late := rebalance.Entry{Do: rebalance.Copy, Move: s.maps["b"].State.Move, Items: s.maps["b"].InTransit()}
	require.NoError(t, rebalance.Finish(m, s.send))
	s.put("nina", "new")

	s.checkAnswer("a", late, kv.Done, "Move 1 is over, and a second mover repeats a phase. That counts as a success.")
	require.NoError(t, rebalance.Finish(m, s.send))
	if value := string(s.maps["a"].Get("nina").Value); value != "new" {
		t.Fatalf(`After move 1, a client set nina to "new". A second mover has repeated the phases, and now nina is %q.`, value)
	}
	require.Empty(t, s.maps["a"].InTransit(), "the repeated copy has stored its keys again")
}

// A mover of move 1 is paused, and sends its drop late. The drop must not delete the keys that move 2 has just
// copied back.
func TestALateDropIsFencedOff(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "1")
	drop := rebalance.Entry{Do: rebalance.Drop, Move: s.move("b", "p")}
	back := s.plan("b", "m", rebalance.Freeze, rebalance.Copy)

	s.checkAnswer("b", drop, kv.Conflict, "Move 1 took nina from b, and move 2 has just copied her back. Now a paused mover of move 1 wakes up.")
	require.NoError(t, rebalance.Finish(back, s.send))
	require.True(t, s.maps["b"].Get("nina").Exists(), "the late drop was refused, but it has deleted nina")
}

func TestVersionsRiseAlthoughTheDestinationsLogIsShorter(t *testing.T) {
	s := newStore(t, "", "m")
	var last kv.Version
	for range 50 {
		last = s.put("nina", "at b")
	}

	s.move("b", "p")
	if moved := s.maps["a"].Get("nina").Version; moved != last {
		t.Fatalf("nina had version %d in group b. A key keeps its version when it moves, but in a she has %d.", last, moved)
	}
	if next := s.put("nina", "at a"); next <= last {
		t.Fatalf("nina had reached version %d in group b. Her first write in a must get a higher one, but it gets %d (State.Ahead is %d).",
			last, next, s.maps["a"].State.Ahead)
	}
}

// At the second take, the destination's versions are already ahead of its log indexes, and higher than the source's.
func TestVersionsRiseThroughASecondTake(t *testing.T) {
	s := newStore(t, "", "m")
	for range 50 {
		s.put("nina", "at b")
	}
	s.move("b", "p")
	var last kv.Version
	for range 20 {
		last = s.put("nina", "at a")
	}

	s.move("b", "t")
	if next := s.put("nina", "still at a"); next <= last {
		t.Fatalf("Group a had reached version %d. Then it took more keys from b, whose versions are lower, and its next write gets %d. Ahead must never shrink.", last, next)
	}
}
