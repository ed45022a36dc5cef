package guard_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A delayed heartbeat may have been meant for an earlier process. Its LeaderLast must not become the
// catch-up target, because that process may have acknowledged more afterwards.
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

// A node whose log has lost its end stays torn until it has everything that the leader had when it
// first heard from the restarted node.
func TestALogThatHasLostItsEndIsTornUntilItHasCaughtUp(t *testing.T) {
	w := started(t, 2, 2)
	n1, n2 := w.Members[0], w.Members[1]
	for range 2 {
		w.Turn(n1, script.Fill(1, 1)...)
		w.Settle()
	}
	for _, verb := range []string{"rot", "restart"} {
		require.NoError(t, w.Do(script.Line{Words: []string{verb, "n2"}}))
	}
	n1.Replication.Batch = 1
	w.Turn(n1, script.Fill(2, 1)...)
	w.Arrive(take(t, w, 1, 2)) // n2 refuses it, because it lacks the previous entry
	w.Arrive(take(t, w, 2, 1))
	w.Arrive(take(t, w, 1, 2)) // the first of the three entries that n2 lacks
	require.EqualValues(t, 4, n2.Log.Last().Index)
	require.True(t, n2.Torn)
	w.Settle()
	require.Equal(t, n1.Log.Last(), n2.Log.Last())
	require.False(t, n2.Torn)
}

// An operator who compares the logs must not mistake a new, half-filled disk for a follower that merely lags.
func TestANewDiskIsTornUntilItHasCaughtUp(t *testing.T) {
	for name, replace := range map[string]func(backup *script.Memory) *script.Memory{
		"empty": func(*script.Memory) *script.Memory { return script.NewMemory() },
		"restored": func(backup *script.Memory) *script.Memory {
			require.NoError(t, backup.Remove("epoch"))
			return backup
		},
	} {
		w := started(t, 2, 2)
		n1, n2 := w.Members[0], w.Members[1]
		backup := n2.Disk.After(script.Kept)
		w.Turn(n1, script.Fill(3, 1)...)
		w.Settle()
		require.False(t, n2.Torn, name)

		w.Stop(n2, script.Kept)
		n2.Disk = replace(backup)
		require.NoError(t, w.Start(n2, false))
		n1.Replication.Batch = 1
		w.Pass(time.Second)
		for n2.Log.Last().Index < 2 {
			require.NoError(t, w.Do(script.Line{Words: []string{"next"}}), name)
		}

		w.Stop(n2, script.Lost)
		require.NoError(t, w.Start(n2, false))
		require.True(t, n2.Torn, "%s: it has 2 of the 4 entries that it once acknowledged", name)
		require.Zero(t, n2.LostIn(), name)

		w.Settle()
		require.Equal(t, n1.Log.Last(), n2.Log.Last(), name)
		require.False(t, n2.Torn, name)
	}
}

// A leader has lost entries of its own term. A follower that has them only in a snapshot (step 06) cannot
// compare records, so it replies with Success. Only the last position in its reply's header reveals the loss.
func TestALeaderStopsWhenAFollowerHasMoreOfItsTerm(t *testing.T) {
	w := started(t, 2, 2)
	n1 := w.Members[0]
	w.Turn(n1, script.Fill(1, 1)...)
	w.Arrive(take(t, w, 1, 2))

	m := take(t, w, 2, 1)
	ack := m.Body.(replication.AppendEntriesReply)
	header := m.Header.(guard.ReplyHeader)
	header.Last.Index += 100
	m.Header = header
	w.Arrive(m)

	require.False(t, n1.Leads)
	require.True(t, n1.Torn)
	require.Less(t, n1.CommitIndex, ack.At.Index, "that yes must not count")
}

func TestAPromotedLogIsNoLongerTorn(t *testing.T) {
	w := started(t, 2, 2)
	n2 := w.Members[1]
	w.Turn(n2, func() { n2.MarkTorn() })
	require.True(t, n2.Torn)
	w.Turn(n2, w.Promote(n2))
	require.False(t, n2.Torn)
}
