package partition_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// byHand lists the phases that make g1 begin at "p", each with the group that it goes to.
var byHand = []struct {
	group int
	body  string
}{
	{0, `{"move": 1, "do": "plan", "group": "g1", "from": "p"}`},
	{1, `{"move": 1, "do": "freeze"}`},
	{0, `{"move": 1, "do": "copy"}`},
	{0, `{"move": 1, "do": "take"}`},
	{1, `{"move": 1, "do": "drop"}`},
	{0, `{"move": 1, "do": "done"}`},
}

func TestAMoverMayWalkAwayAfterAnyPhase(t *testing.T) {
	for last := range byHand {
		t.Run(fmt.Sprint(last+1, " steps"), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "nina", "zoe")
				before, err := s.Scan(t.Context(), kv.Range{})
				require.NoError(t, err)

				for i, phase := range byHand[:last+1] {
					for _, later := range byHand[i+1:] {
						s.expect(later.group, "POST /move", later.body, 409)
					}
					for range 2 {
						s.expect(phase.group, "POST /move", phase.body, 200)
					}
				}

				after, err := s.Scan(t.Context(), kv.Range{})
				require.NoError(t, err)
				require.Equal(t, before, after)
				nina, err := s.dial(client.Config{}, "").Get(t.Context(), "nina")
				require.NoError(t, err)
				require.Equal(t, before.Items[1], nina)

				require.NoError(t, s.Move(t.Context(), partition.Group{Name: "g1", From: "c"}, func(rebalance.Move) {}))
				s.expect(1, "POST /move", byHand[4].body, 412)
				after, err = s.Scan(t.Context(), kv.Range{})
				require.NoError(t, err)
				require.Equal(t, before, after)
			})
		})
	}
}

// Each attempt of this client times out long before the server would finish an abandoned move or settle an
// abandoned transaction. The server must do so all the same.
func TestAnImpatientClientGetsAKeyThatTheDeadHold(t *testing.T) {
	for name, hold := range map[string]func(*served){
		"a move": func(s *served) {
			for _, phase := range byHand[:2] {
				s.expect(phase.group, "POST /move", phase.body, 200)
			}
		},
		"a transaction": func(s *served) {
			require.Equal(s.t, 200, s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"delete": ["nina"]}}`))
		},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "nina")
				hold(s)

				impatient := s.dial(client.Config{TryTimeout: 150 * time.Millisecond, Timeout: 10 * time.Second}, "")
				nina, err := impatient.Get(t.Context(), "nina")
				require.NoError(t, err)
				require.True(t, nina.Exists())
			})
		})
	}
}
