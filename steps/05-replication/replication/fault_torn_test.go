package replication_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
)

// A message may have been meant for an earlier process. The end of the log that it names says nothing
// about what that process went on to acknowledge.
func TestALateHeartbeatDoesNotMakeATornLogWhole(t *testing.T) {
	for name, harm := range map[string]func(*testing.T, *script.World, *script.Member, *script.Memory){
		"new disk": func(_ *testing.T, w *script.World, m *script.Member, _ *script.Memory) {
			w.Stop(m, script.Kept)
			m.Disk = script.NewMemory()
		},
		"restored disk": func(t *testing.T, w *script.World, m *script.Member, backup *script.Memory) {
			w.Stop(m, script.Kept)
			require.NoError(t, backup.Remove("epoch"))
			m.Disk = backup
		},
		"damaged log": func(t *testing.T, w *script.World, m *script.Member, _ *script.Memory) {
			require.NoError(t, w.Do(script.Line{Words: []string{"rot", m.ID.String()}}))
			w.Stop(m, script.Kept)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := started(t, 3, 2)
			n1, n2 := w.Members[0], w.Members[1]
			backup := n2.Disk.After(script.Kept)
			late := nextHeartbeat(t, w)
			w.Cuts = [][2]node.ID{{1, 3}}
			w.Turn(n1, script.Fill(3, 1)...)
			w.Settle()
			require.EqualValues(t, 5, n1.CommitIndex)

			harm(t, w, n2, backup)
			require.NoError(t, w.Start(n2, false))
			require.True(t, n2.Torn)
			w.Cuts = nil // a new disk needs n3 as a witness
			n1.Replication.Batch = 1
			w.Arrive(late)
			for n2.Log.Last().Index < 5 {
				require.True(t, n2.Torn, "it has %d of the 5 entries that it once acknowledged", n2.Log.Last().Index)
				w.Arrive(late) // it may also come twice
				answerAll(w)
				require.Less(t, w.Now, time.Minute, "it does not catch up")
				w.Arrive(nextHeartbeat(t, w))
			}

			w.Settle()
			require.False(t, n2.Torn)
		})
	}
}

// answerAll delivers every message that is not for n2.
func answerAll(w *script.World) {
	for _, link := range [][2]node.ID{{2, 1}, {1, 3}, {3, 1}} {
		for {
			m, ok := w.Take(link[0], link[1], false)
			if !ok {
				break
			}
			w.Arrive(m)
		}
	}
}
