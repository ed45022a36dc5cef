package rebalance_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/rebalance"
)

// Two movers plan at the same time, and both pass the check before either plan is logged.
func TestALatePlanWithTheSameNumberIsRefused(t *testing.T) {
	s := newStore(t, "", "m")
	other, err := s.maps["a"].State.Layout.Shift(rebalance.Group{Name: "b", From: "c"})
	require.NoError(t, err)
	s.plan("b", "p")

	late := rebalance.Entry{Do: rebalance.Plan, Move: other}
	require.Equal(t, kv.Conflict, s.change("a", late.Record()).Status, "move 1 already has another plan")
	require.Equal(t, "p", s.maps["a"].State.Move.Goal.From)
}

// Two movers finish the same move, and the slower one's copy arrives when clients write again.
func TestALateCopyChangesNothing(t *testing.T) {
	s := newStore(t, "", "m")
	s.put("nina", "old")
	m := s.plan("b", "p", rebalance.Freeze)
	late := rebalance.Entry{Do: rebalance.Copy, Move: s.maps["b"].State.Move, Items: s.maps["b"].InTransit()}
	require.NoError(t, rebalance.Finish(m, s.send))
	s.put("nina", "new")

	require.Equal(t, kv.Done, s.change("a", late.Record()).Status, "a repeated step is a success")
	require.NoError(t, rebalance.Finish(m, s.send))
	require.Equal(t, "new", string(s.maps["a"].Get("nina").Value))
	require.Empty(t, s.maps["a"].InTransit())
}

func TestVersionsRiseAlthoughTheTakersLogIsShorter(t *testing.T) {
	s := newStore(t, "", "m")
	var last kv.Version
	for range 50 {
		last = s.put("nina", "at b")
	}

	s.move("b", "p")
	require.Equal(t, last, s.maps["a"].Get("nina").Version, "a key keeps its version when it moves")
	require.Greater(t, s.put("nina", "at a"), last, "nina has had that version before")
}
