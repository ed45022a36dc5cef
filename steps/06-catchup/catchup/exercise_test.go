package catchup_test

import (
	"fmt"
	"os"
	"text/tabwriter"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/06-catchup/store"
)

// The pages of exercises 6.1 to 6.3 show the output of this file's examples.

// atRest returns nodes that all have entry 1. Ten writes of 100 bytes make a snapshot due.
func atRest(nodes, acks int, keep uint64) *cluster06.Cluster {
	var c store.Config
	c.Replication.Acks, c.Catchup.Every, c.Catchup.Keep = acks, 1000, keep
	world := cluster06.New(nodes, c)
	if err := world.StartAll(); err != nil {
		panic(err)
	}
	world.Settle()
	return world
}

func Example_save() {
	world := atRest(2, 2, 0)
	n1 := world.Members[0]
	n1.Hold = true
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "when\tthe log ends at\tapplied\tsessions")

	world.Turn(n1, script.Fill(19, 100)...)
	n1.Replication.Followers[0].MatchIndex = 20
	world.Turn(n1, script.Fill(2, 1)...)
	fmt.Fprintf(w, "save is called\t%d\t%d\t%d\n", n1.Log.Last().Index, n1.LastApplied, n1.Machine.Sessions())

	world.Turn(n1, append(script.Fill(2, 1), world.Write(n1, machine.Request{OpenSession: true, Tag: 1}))...)
	world.Settle()
	fmt.Fprintf(w, "the file is written\t%d\t%d\t%d\n", n1.Log.Last().Index, n1.LastApplied, n1.Machine.Sessions())
	n1.Work[0].Do()
	s, _, err := snapshot.Read(n1.Disk, snapshot.Written)
	if err != nil {
		fmt.Fprintln(w, "The snapshot cannot be read:", err)
		return
	}
	fmt.Fprintf(w, "The snapshot is labelled %d. Its map has applied %d, and it has %d sessions.\n", s.Index, s.Map.Applied(), len(s.Sessions.Slots))
	// Output:
	// when                  the log ends at   applied   sessions
	// save is called        22                20        0
	// the file is written   25                25        1
	// The snapshot is labelled 20. Its map has applied 20, and it has 0 sessions.
}

func Example_compact() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "snapshot\tprevious\tKeep\tfollower\tits match\tcut up to")
	for _, row := range []struct {
		keep     uint64
		follower string
		match    uint64
	}{
		{10, "alive", 95}, {10, "alive", 60}, {10, "alive", 1}, {10, "dead", 1}, {500, "dead", 1},
	} {
		world := atRest(2, 1, row.keep)
		world.Cuts = [][2]node.ID{{1, 2}}
		if row.follower == "dead" {
			world.Now += time.Minute
		}
		n1 := world.Members[0]
		world.Turn(n1, script.Fill(29, 100)...)
		world.Settle()
		previous := n1.LastApplied

		acknowledge := func() { n1.Replication.Followers[0].MatchIndex = row.match }
		world.Turn(n1, append(script.Fill(70, 100), acknowledge)...)
		world.Settle()
		fmt.Fprintf(w, "%d\t%d\t%d\t%s\t%d\t%d\n", n1.LastApplied, previous, row.keep, row.follower, row.match, n1.Log.First()-1)
	}
	// Output:
	// snapshot   previous   Keep   follower   its match   cut up to
	// 100        30         10     alive      95          90
	// 100        30         10     alive      60          60
	// 100        30         10     alive      1           30
	// 100        30         10     dead       1           90
	// 100        30         500    dead       1           0
}

func Example_receiveChunk() {
	world := atRest(2, 1, 0)
	n1, n2 := world.Members[0], world.Catchup(2)
	offer := catchup.SnapshotOffer{Term: n1.Term, At: node.Position{Index: 50, Term: n1.Term}, Size: 1000}
	other := offer
	other.At.Index++
	world.Arrive(node.Message{From: 1, To: 2, Body: offer})

	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "a chunk of 100 bytes arrives\tfor the offset\tc.NextChunk.Offset afterwards")
	for _, row := range []struct {
		what string
		want catchup.ChunkRequest
	}{
		{"the first", catchup.ChunkRequest{SnapshotOffer: offer}},
		{"the first again", catchup.ChunkRequest{SnapshotOffer: offer}},
		{"the third", catchup.ChunkRequest{SnapshotOffer: offer, Offset: 200}},
		{"the second of another snapshot", catchup.ChunkRequest{SnapshotOffer: other, Offset: 100}},
		{"the second", catchup.ChunkRequest{SnapshotOffer: offer, Offset: 100}},
	} {
		world.Arrive(node.Message{From: 1, To: 2, Body: catchup.Chunk{ChunkRequest: row.want, Data: make([]byte, 100)}})
		fmt.Fprintf(w, "%s\t%d\t%d\n", row.what, row.want.Offset, n2.NextChunk.Offset)
	}
	// Output:
	// a chunk of 100 bytes arrives     for the offset   c.NextChunk.Offset afterwards
	// the first                        0                100
	// the first again                  0                100
	// the third                        200              100
	// the second of another snapshot   100              100
	// the second                       100              200
}
