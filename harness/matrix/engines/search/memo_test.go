package search

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// A state stands for all nodes that look the same from inside. If it left out something that
// matters, one of those nodes would behave differently from what memo remembers.
func TestNodesDoWhatIsRemembered(t *testing.T) {
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 0))
		x, s, err := newStateSpace(3, Bounds{Elections: 4, Restarts: 2, Writes: 2, Reads: 1, Removals: 1, Fills: 1})
		require.NoError(t, err)
		x.most = 0 // rebuild every state from its past
		real := make([]*actor, 3)
		for i := range real {
			real[i], err = x.start(x.locals[s.nodes[i]].id)
			require.NoError(t, err)
		}
		x.told = func(i int, in input, o outcome) {
			require.NoError(t, x.tellNode(real[i], in))
			sent, answers := real[i].said()
			require.Equal(t, o.answers, answers, "seed %d", seed)
			var numbers []int32
			for _, m := range sent {
				numbers = append(numbers, x.number(m))
			}
			require.Equal(t, o.sent, numbers, "seed %d: n%d %v", seed, i+1, in)
			require.Equal(t, x.locals[o.to].view, real[i].view(), "seed %d: n%d %v", seed, i+1, in)
		}
		for range 40 {
			all := x.steps(s)
			o := all[rng.IntN(len(all))]
			if s, _, err = x.take(s, o.step); err != nil {
				t.Log(seed, err)
				break
			}
			s.used = o.then
		}
	}
}
