package clustersim

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
)

func TestOneMissingNeedOfManyMakesACellInconclusive(t *testing.T) {
	s, err := Find("kill-restart")
	require.NoError(t, err)
	s.alsoNeeds = inColumns([]string{"05"}, "rot")
	for _, quick := range []bool{true, false} {
		r, err := s.Seeds("05", 1, 2, quick, false)
		require.NoError(t, err)
		require.Equal(t, check.Inconclusive, r.Verdict)
		require.Equal(t, "too little happened: no rot", r.Reason)
	}
}

func TestRunsAreAddedUntilEveryNeedHasComeUp(t *testing.T) {
	s, err := Find("everything")
	require.NoError(t, err)
	const column, need = "07-election", "tails cut"
	s.Needs = []string{need}
	lacks := func(seed uint64) bool {
		r, err := s.Seeds(column, seed, 1, true, false)
		require.NoError(t, err)
		return r.Coverage[need] == 0
	}
	first := uint64(1)
	for !lacks(first) || !lacks(first+1) || lacks(first+2) {
		first++
		require.Less(t, first, uint64(200), "no two runs without the need are followed by one with it")
	}

	r, err := s.Seeds(column, first, 2, false, false)
	require.NoError(t, err)
	require.Equal(t, check.Pass, r.Verdict)
	require.Positive(t, r.Coverage[need])
}

func TestTheFirstLeaderIsNotANewLeader(t *testing.T) {
	s, err := Find("contention")
	require.NoError(t, err)
	r, err := s.Seeds("07-election", 1, 1, true, false)
	require.NoError(t, err)
	require.Zero(t, r.Coverage["new leaders"])
}

func TestEveryFourthSeedPlansEachKindOfFaultThatIsNeeded(t *testing.T) {
	s, err := Find("bad-network")
	require.NoError(t, err)
	for seed := uint64(2); seed < 100; seed += 4 {
		p, err := s.Draw("05", seed)
		require.NoError(t, err)
		var planned []Kind
		for _, f := range p.Faults {
			planned = append(planned, f.Kind)
		}
		require.Subset(t, planned, []Kind{Loss, Batches, Twice, Late, Cut, Flap, Split, SlowLink, Kill}, "seed %d", seed)
	}
}
