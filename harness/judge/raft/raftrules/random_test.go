package raftrules

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
)

func seedsOf(s script) (seeds []uint64) {
	for _, m := range s.moves {
		seeds = append(seeds, m.seed)
	}
	return seeds
}

func TestASeedDecidesTheScripts(t *testing.T) {
	draw := func(seed uint64) []script { return (&suite{Seed: seed}).drawScripts() }
	assert.Equal(t, seedsOf(draw(1)[0]), seedsOf(draw(1)[0]))
	assert.NotEqual(t, seedsOf(draw(1)[0]), seedsOf(draw(2)[0]))

	var sizes []int
	for _, s := range draw(1) {
		sizes = append(sizes, s.clusterSize)
	}
	assert.Equal(t, []int{2, 3, 4, 5}, slices.Compact(slices.Sorted(slices.Values(sizes))))
}

func TestAFailureShrinksToTheMovesThatItNeeds(t *testing.T) {
	whole := drawScript(rand.New(rand.NewPCG(1, 1)), 5)
	needed := []uint64{whole.moves[3].seed, whole.moves[20].seed, whole.moves[41].seed}
	breach := &raftwatch.Breach{}
	try := func(all []script) (tried []trial) {
		for _, s := range all {
			one := trial{script: s}
			if !slices.ContainsFunc(needed, func(seed uint64) bool { return !slices.Contains(seedsOf(s), seed) }) {
				one.Verdict, one.breach = Broken, breach
			}
			tried = append(tried, one)
		}
		return tried
	}

	failed := try([]script{whole})[0]
	for range 3 {
		var found bool
		failed, found = shrinkTrial(failed, try)
		require.True(t, found)
	}
	assert.Equal(t, needed, seedsOf(failed.script))
	assert.Equal(t, 3, failed.clusterSize)

	_, found := shrinkTrial(failed, try)
	assert.False(t, found)
}

// The peers must never be the reason for a red line, so the checker has to accept whatever they do
// among themselves.
func TestPlayedPeersKeepTheRules(t *testing.T) {
	committed := 0
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := (&suite{Now: func() int64 { return 0 }}).newConversation(t.Context())
		c.clusterSize = 2 + int(seed%4)
		c.addPeers(0) // no node is left out
		k := newRandomConversation(c)
		c.run(func(*conversation) {
			for range 200 {
				p := pick(rng, k.peers)
				var m raftwatch.Message
				if p.leads() {
					p.propose(rng.IntN(3))
					m = k.drawAppend(rng, p, rng.IntN(len(p.log)))
				} else if rng.IntN(4) == 0 {
					m = k.campaign(p, p.term+1)
				} else {
					continue
				}
				for _, other := range k.drawOtherPeers(rng, p, 3) {
					k.exchangeBetween(p, other, m)
				}
			}
		})
		require.Equal(t, Kept, c.verdict, "seed %d: %s", seed, c.observed)
		committed += min(1, k.peers[0].commitIndex)
	}
	assert.Greater(t, committed, 100, "most runs must get as far as a commit")
}
