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
