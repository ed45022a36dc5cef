package raftrules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// causesOf asks any Raft about the rules whose names hold one of parts. It returns the causes, and the names of the rules of each.
func causesOf(t *testing.T, change func(*raft), parts ...string) (causes []Cause, names [][]string) {
	results := askSome(t, Judge{Stage: 7, AnyRaft: true}, change, parts...)
	causes = Causes(results)
	for _, c := range causes {
		var group []string
		for _, i := range c.Lines {
			group = append(group, results[i].Name)
		}
		names = append(names, group)
	}
	return causes, names
}

func savesNothing(n *raft) { n.do.saveVote, n.do.saveLog = func() {}, func() {} }

func TestANodeThatSavesNothingHasOneBug(t *testing.T) {
	t.Parallel()
	causes, names := causesOf(t, savesNothing, "keeps what", "compaction keeps", "restart", "own vote", "replaces the log", "are replaced", "first read")
	require.Len(t, names, 1)
	assert.Contains(t, causes[0].Summary(), "does not have it after a restart. Seen in “a follower keeps what it acknowledges” and 7 more rules, each time after a restart.")
	assert.Contains(t, causes[0].Narrative(), "kill -9")
}

func TestUnrelatedBugsStayApart(t *testing.T) {
	t.Parallel()
	countsOldEntries := func(n *raft) {
		n.do.mayCommit = func(index int) bool { return n.copies(index) >= n.quorum() }
	}
	causes, names := causesOf(t, both(savesNothing, countsOldEntries), "restart", "by counting")
	require.Equal(t, [][]string{{"the term survives a restart", "the vote survives a restart"}, {"an old term's entry is not committed by counting"}}, names)
	assert.Contains(t, causes[1].Narrative(), "The messages of “an old term's entry is not committed by counting”")
	assert.NotContains(t, causes[1].Narrative(), "restart")
}

func TestARestartIsNotBlamedForWhatHappensWithoutOne(t *testing.T) {
	t.Parallel()
	votesTwice := afterVoteRequest(func(n *raft, _ raft) { n.votedFor, n.disk.votedFor = 0, 0 })
	causes, names := causesOf(t, votesTwice, "one vote", "vote survives")
	require.Equal(t, [][]string{{"one vote per term", "the vote survives a restart"}}, names)
	assert.NotContains(t, causes[0].Summary()+causes[0].Narrative(), "restart")
}

func TestRulesInWhichANodeFailsAlikeAreOneBug(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		ground string
		change func(*raft)
		rules  []string
	}{
		{"made the same mistake", oneElectionOnly, []string{"lost election", "refusal does not count as a vote"}},
		{"first wrong step", func(n *raft) { n.do.mayCommit = func(int) bool { return true } }, []string{"one disk", "does not guess"}},
		{"had been elected", stopHeartbeatsAfter(0), []string{"and wins", "healthy leader"}},
		{"the same error", afterVoteRequest(func(n *raft, _ raft) { panic(n.term) }), []string{"one vote", "up to date"}},
	} {
		t.Run(c.ground, func(t *testing.T) {
			causes, names := causesOf(t, c.change, c.rules...)
			require.Len(t, names, 1)
			assert.Contains(t, causes[0].Narrative(), c.ground)
		})
	}
}

func TestCrashesWithDifferentErrorsAreDifferentBugs(t *testing.T) {
	t.Parallel()
	_, names := causesOf(t, func(n *raft) {
		n.do.onVoteRequest = func(voteArgs) reply { panic("no voter") }
		n.do.onSnapshot = func(snapshotArgs) reply { panic("no snapshot") }
	}, "replaces the log", "one vote", "clears votedFor")
	assert.Equal(t, [][]string{{"a snapshot replaces the log and the store"}, {"one vote per term", "a later term clears votedFor"}}, names)
}
