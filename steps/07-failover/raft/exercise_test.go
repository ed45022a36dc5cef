package raft_test

import (
	"fmt"
	"os"
	"text/tabwriter"

	"zeyrho/steps/05-replication/node"
)

// The pages of exercises 7.1 and 7.9 show the output of this example.

func Example_handleRequestVote() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "request\tthe candidate's log\treply.Term\tVoteGranted\tVotedFor afterwards")

	v := newVoter(nil)
	own := v.args.LastLog
	logs := map[string]node.Position{"equal": own, "one entry shorter": {Index: own.Index - 1, Term: own.Term}}
	for _, row := range []struct {
		candidate node.ID
		term      uint64
		log       string
	}{{2, 2, "equal"}, {1, 2, "equal"}, {2, 2, "equal"}, {1, 3, "one entry shorter"}, {2, 2, "equal"}, {2, 3, "equal"}} {
		v.args.CandidateID, v.args.Term, v.args.LastLog = row.candidate, row.term, logs[row.log]
		reply := v.reply()
		votedFor := "nobody"
		if id := v.nodes[3].VotedFor; id != 0 {
			votedFor = id.String()
		}
		fmt.Fprintf(w, "%v in term %d\t%s\t%d\t%t\t%s\n", row.candidate, row.term, row.log, reply.Term, reply.VoteGranted, votedFor)
	}
	// Output:
	// request        the candidate's log   reply.Term   VoteGranted   VotedFor afterwards
	// n2 in term 2   equal                 2            true          n2
	// n1 in term 2   equal                 2            false         n2
	// n2 in term 2   equal                 2            true          n2
	// n1 in term 3   one entry shorter     3            false         nobody
	// n2 in term 2   equal                 3            false         nobody
	// n2 in term 3   equal                 3            true          n2
}
