package clustersim

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slow"
)

// An excuse switches checks off, so it must stay the exception.
func TestMostRunsOfTheOperatorNeedNoExcuse(t *testing.T) {
	seeds := 16
	if slow.Full() {
		seeds = 400
	}
	for _, cell := range []string{"operator-promotes 05", "operator-replaces 07-election", "operator-restores 05", "operator-restores 08"} {
		name, column, _ := strings.Cut(cell, " ")
		s, err := Find(name)
		require.NoError(t, err)
		strict, sizes := 0, map[int]bool{}
		for seed := range uint64(seeds) {
			p, err := s.Draw(column, seed)
			require.NoError(t, err)
			p.Limits = nil
			r, err := Run(p, false)
			require.NoError(t, err)
			require.Equal(t, check.Pass, r.Verdict, r.Narrative)
			sizes[p.Nodes] = true
			if r.Coverage[simcheck.Excused] == 0 {
				strict++
			}
		}
		t.Logf("%s: %d of %d runs are excused", name, seeds-strict, seeds)
		require.Greater(t, strict, seeds/2, name)
		require.Len(t, sizes, 5, "%s has clusters of one to five nodes", name)
	}
}

func TestTheOperatorForcesANewClusterOnlyWithoutAQuorum(t *testing.T) {
	for wiped, forced := range map[int]int{1: 0, 2: 1} {
		g := newGenerator("operator-replaces", "07-election", 1)
		g.atShell()
		g.cluster(3, 0)
		for _, name := range []string{"n1", "n2"}[:wiped] {
			g.at(sec, Fault{Kind: wipe, Node: name})
		}
		g.at(2*sec, Fault{Kind: forceNew})
		g.at(4*sec, Fault{Kind: addMember, Node: "n3", To: leader, Size: 1})

		r, err := Run(g.done(), false)
		require.NoError(t, err)
		require.Equal(t, check.Pass, r.Verdict, r.Narrative)
		require.Equal(t, forced, r.Coverage[string(forceNew)], r.Narrative)
		require.Equal(t, forced, r.Coverage[simcheck.Excused])
	}
}

func TestAnExcuseDoesNotCoverWhatCameBefore(t *testing.T) {
	// The get begins after the put has ended, and misses it.
	ops := []history.Op{
		{ID: 0, Kind: history.Put, Key: "k", Value: "v", Call: 1, Return: 2, Outcome: history.OK, Status: history.Done, Version: 1},
		{ID: 1, Kind: history.Get, Key: "k", Call: 4, Return: 6, Outcome: history.OK, Status: history.Absent},
	}
	for at, want := range map[int64]check.Verdict{3: check.Pass, 5: check.Pass, 7: check.Violation} {
		h := history.History{Ops: ops, Events: []history.Event{{Kind: history.Note, Code: simcheck.Excused, At: at}}}
		require.Equal(t, want, simcheck.ByName()["linearizability"](&h).Verdict, "an excuse at %d", at)
	}
}
