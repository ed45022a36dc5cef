package guard_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
)

// replaced returns a cluster in which n2 has caught up on a new disk, and the old disk of n2.
func replaced(t *testing.T, nodes int) (*script.World, *script.Memory) {
	w := started(t, nodes, 0)
	let(w)
	old := w.Members[1].Disk.After(script.Kept)
	typeAll(t, w, "wipe n2, restart n2")
	let(w)
	require.False(t, w.Members[1].Torn)
	return w, old
}

func TestPromoteLongestDoesNotTrustADiskThatWasReplaced(t *testing.T) {
	w, old := replaced(t, 3)
	typeAll(t, w, "kill n3, write n1 put seat Alice, kill n1, restart n3")
	startOn(t, w, w.Members[1], old)

	require.ErrorContains(t, w.Do(script.Line{Words: []string{"promote", "longest"}}), "only 1 of 3 nodes answered with an intact log")
}

func TestADiskThatWasReplacedComesBackAsANewDisk(t *testing.T) {
	w, old := replaced(t, 3)
	n1, n2 := w.Members[0], w.Members[1]
	typeAll(t, w, "kill n3")
	startOn(t, w, n2, old)
	typeAll(t, w, "write n1 put seat Alice")
	let(w)
	require.True(t, n2.Torn)
	require.Equal(t, 1, n1.Replication.Pending(), "n2 needs a witness")

	typeAll(t, w, "restart n3")
	let(w)
	require.False(t, n2.Torn)
	typeAll(t, w, "kill n1, promote longest")
	require.NotNil(t, w.Leader())
}

// n1 has missed the replacement, and hears of it only from a follower.
func TestALeaderLearnsOfAReplacementFromItsFollowers(t *testing.T) {
	w := started(t, 5, 0)
	n1, n2 := w.Members[0], w.Members[1]
	let(w)
	old := n2.Disk.After(script.Kept)
	typeAll(t, w, "kill n1, promote n3, wipe n2, restart n2")
	let(w)
	require.False(t, n2.Torn)

	typeAll(t, w, "kill n2, kill n3, kill n5, restart n1, pass 1s, promote n1")
	startOn(t, w, n2, old)
	let(w)
	require.True(t, n1.Leads)
	require.True(t, n2.Torn)
}

func TestANewDiskThatIsPromotedRecordsItself(t *testing.T) {
	w := started(t, 3, 0)
	n2, n3 := w.Members[1], w.Members[2]
	typeAll(t, w, "kill n1, kill n2")
	n2.Disk.Forget("epoch")
	typeAll(t, w, "restart n2")
	require.True(t, n2.Replica.New)

	typeAll(t, w, "promote n2, pass 1s")
	require.Equal(t, n2.Replica.Disk, n3.Replacements.Of(2).Disk)
}

// Once a follower's disk is replaced, the entries that it acknowledged no longer count towards a quorum.
func TestAnEmptyDiskTakesBackWhatWasAcknowledged(t *testing.T) {
	w := started(t, 3, 2)
	n1, n2 := w.Members[0], w.Members[1]
	w.Cuts = [][2]node.ID{{1, 3}}
	w.Settle()
	require.EqualValues(t, 2, n1.Replication.Followers[0].MatchIndex)
	w.Stop(n2, script.Lost)
	n2.Disk = script.NewMemory()
	require.NoError(t, w.Start(n2, false))
	w.Arrive(nextHeartbeat(t, w))
	w.Arrive(take(t, w, 2, 1))
	require.Zero(t, n1.Replication.Followers[0].MatchIndex)
}

// A leader that is restarted goes on in the same term. If its clock was set back, an answer to its
// previous process seems to come from the future.
func TestAnAnswerFromTheFutureDoesNotHideANewDisk(t *testing.T) {
	w := started(t, 3, 2)
	n1, n2 := w.Members[0], w.Members[1]
	before := w.Now
	w.Pass(time.Hour)
	w.Arrive(take(t, w, 1, 2))
	late := take(t, w, 2, 1)

	w.InFlight = nil
	for _, m := range w.Members {
		w.Stop(m, script.Kept)
	}
	w.Now = before
	n2.Disk = script.NewMemory()
	for _, m := range w.Members {
		require.NoError(t, w.Start(m, false))
	}
	w.Arrive(late)
	w.Settle()
	require.Equal(t, n1.Log.Last(), n2.Log.Last())
}

func TestAFollowerThatIsAddedAgainHasNoKnownDisk(t *testing.T) {
	w := started(t, 3, 2)
	n1 := w.Members[0]
	require.NotZero(t, n1.Guard.Peer(3).Disk)

	w.Turn(n1, func() { n1.Replication.SetFollowers([]node.ID{2}) })
	w.Turn(n1, func() { n1.Replication.SetFollowers([]node.ID{2, 3}) })
	require.Zero(t, n1.Guard.Peer(3))
}
