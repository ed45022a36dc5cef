package raftwatch_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
)

func TestMessagesMayBeSpeltInSeveralWays(t *testing.T) {
	for _, c := range []struct{ name, body, want string }{
		{"AppendEntries", `{"Term":3,"PrevLogIndex":4,"PrevLogTerm":2,"Entries":[{"Index":5,"Term":3}],"LeaderCommit":4}`, "append 5@3 after 4@2, commit 4, term 3"},
		{"append_entries", `{"term":3,"prev_log_index":4,"entries":[{"term":2},{"term":3}],"leader_id":1}`, "append 5@2..6@3 after 4, commit 0, term 3"},
		{"AppendEntries", `{"PrevLogIndex":4,"Entries":null}`, "heartbeat after 4, commit 0"},
		{"AppendEntries", `{"Entries":["opaque",[1,2]]}`, "append 1..2 after 0, commit 0"},
		{"RequestVote", `{"Term":2,"CandidateID":1,"LastLogIndex":7,"LastLogTerm":1}`, "vote for me, my log ends at 7@1, term 2"},
		{"RequestVote", `{"Term":2,"PreVote":true}`, "pre-vote for me, my log ends at 0, term 2"},
		{"InstallSnapshot", `{"Term":2,"LastIncluded":{"index":100,"term":1}}`, "snapshot up to 100@1, term 2"},
		{"InstallSnapshot", `{"Term":2,"lastIncludedIndex":100,"lastIncludedTerm":1}`, "snapshot up to 100@1, term 2"},
		{"TimeoutNow", `not JSON`, "TimeoutNow"},
	} {
		m, err := raftwatch.Read(c.name, []byte(c.body))
		require.NoError(t, err, c.body)
		require.Equal(t, c.want, m.String())
	}
}

// Each of these would break a rule if its missing field counted as zero.
func TestAMessageThatMayMeanSomethingElseIsNotRead(t *testing.T) {
	for _, c := range []struct{ name, body string }{
		{"AppendEntries", `{"Term":3,"PrevIndex":4}`},
		{"AppendEntries", `{"Term":3,"Entries":"AAEC"}`},
		{"AppendEntries", `{"Term":"3"}`},
		{"AppendEntries", "\x08\x03"},
		{"RequestVote", `{"Term":3,"LastIndex":4}`},
		{"InstallSnapshot", `{"Term":3,"Snapshot":{}}`},
	} {
		_, err := raftwatch.Read(c.name, []byte(c.body))
		require.Error(t, err, c.body)
	}

	vote := raftwatch.Message{Kind: raftwatch.RequestVote}
	_, err := vote.ReadReply([]byte(`{"Term":3,"OK":true}`))
	require.Error(t, err)
	reply, err := vote.ReadReply([]byte(`{"term":3,"voteGranted":true}`))
	require.NoError(t, err)
	require.True(t, reply.Success)
}

func TestTheReplyToASnapshotMayHoldOnlyATerm(t *testing.T) {
	snapshot := raftwatch.Message{Kind: raftwatch.InstallSnapshot, Term: 3}
	for body, accepted := range map[string]bool{`{"Term":3}`: true, `{"Term":4}`: false, `{"Term":3,"Success":false}`: false} {
		reply, err := snapshot.ReadReply([]byte(body))
		require.NoError(t, err)
		require.Equal(t, accepted, reply.Success, body)
	}
}

func TestAGapBetweenEntriesIsNoticed(t *testing.T) {
	for entries, leftOut := range map[string]int{
		`{"Index":5},{"Index":6},{"Index":8}`: 7,
		`{"Index":5},{"Index":6},{"Index":7}`: 0,
		`{"Index":40},{"Index":90}`:           0, // the field means something else
	} {
		m, err := raftwatch.Read("AppendEntries", []byte(`{"PrevLogIndex":4,"Entries":[`+entries+`]}`))
		require.NoError(t, err)
		require.Equal(t, leftOut, m.LeftOut, entries)
	}
}
