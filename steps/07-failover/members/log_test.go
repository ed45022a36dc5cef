package members_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// A series of leaders each replace the uncommitted end of the log, with fewer entries, as many, or
// more. The members must always match the log.
func TestTheMembersAreWhatTheLogAddsUpTo(t *testing.T) {
	m := begin(t, 3, 0)
	m.Replication.StepDown()
	first, committed := m.All(), m.Replica.Log.Last().Index
	rng := rand.New(rand.NewPCG(1, 1))

	var tail [][]byte // the records after committed
	for round := range 200 {
		m.Replication.ObserveTerm(m.Replica.Term.Next(2))
		tail = tail[:rng.IntN(len(tail)+1)]
		m.Replication.TruncateAfter(committed + uint64(len(tail)))
		for range rng.IntN(4) {
			var record []byte
			if rng.IntN(2) == 0 {
				learner := snapshot.Member{ID: node.ID(4 + rng.IntN(3)), Peer: "h:1"}
				record = catchup.Change{Member: learner, Gone: rng.IntN(3) == 0}.Record()
			}
			m.Replica.Log.Append(m.Replica.Term, record)
			tail = append(tail, record)
		}

		want := first
		for _, record := range tail {
			if change, ok := catchup.ReadChange(record); ok {
				want = change.Of(want)
			}
		}
		require.Equal(t, want, m.All(), "round %d", round)
	}
}
