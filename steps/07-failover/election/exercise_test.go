package election_test

import (
	"fmt"
	"os"
	"text/tabwriter"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/store"
)

// The page of exercise 7.1 shows the output of this file's examples.

// voteOn lets n2 ask n3 for its vote, two seconds after their leader has died. It returns n3's answer and its term.
func voteOn(change func(*ballot)) (yes bool, term node.Term) {
	world := newCluster(3, store.Config{})
	if err := world.StartAll(); err != nil {
		panic(err)
	}
	for range 3 {
		world.Settle()
	}
	world.Stop(world.Members[0], script.Kept)
	world.Now += 2 * time.Second

	n2 := world.Nodes[2]
	b := &ballot{cluster: world, old: n2.Term}
	b.request = election.VoteRequest{Term: n2.Term.Next(2), Disk: n2.HardState.Disk, Last: n2.Log.Last(), ClusterID: n2.Log.ClusterID}
	change(b)
	world.InFlight = nil
	world.Arrive(node.Message{From: 2, To: 3, Body: b.request})
	for _, m := range world.InFlight {
		if v, ok := m.Body.(election.Vote); ok {
			yes = v.Yes
		}
	}
	return yes, world.Nodes[3].Term
}

func Example_answerVoteRequest() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "what differs\tYes\tn3's term afterwards")
	for _, row := range []struct {
		what   string
		change func(*ballot)
	}{
		{"nothing", func(*ballot) {}},
		{"it is a pre-vote", func(b *ballot) { b.request.PreVote = true }},
		{"n2 asks for term 1.n1", func(b *ballot) { b.request.Term = b.old }},
		{"n2's log lacks the last entry", func(b *ballot) { b.request.Last.Index-- }},
		{"n2 is from another cluster", func(b *ballot) { b.request.ClusterID = "another" }},
		{"n3 has just heard from n1", func(b *ballot) { b.hear(b.old) }},
		{"the same, but n1 hands over to n2", func(b *ballot) {
			b.hear(b.old)
			b.request.Transfer = b.old
		}},
	} {
		yes, term := voteOn(row.change)
		fmt.Fprintf(w, "%s\t%t\t%v\n", row.what, yes, term)
	}
	// Output:
	// what differs                        Yes     n3's term afterwards
	// nothing                             true    2.n2
	// it is a pre-vote                    true    1.n1
	// n2 asks for term 1.n1               false   1.n1
	// n2's log lacks the last entry       false   1.n1
	// n2 is from another cluster          false   1.n1
	// n3 has just heard from n1           false   1.n1
	// the same, but n1 hands over to n2   true    2.n2
}
