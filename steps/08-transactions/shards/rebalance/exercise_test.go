package rebalance_test

import (
	"fmt"
	"os"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// The page of exercise 8.6 shows the output of this file's examples.

// moveTo returns the move with this number that makes group b begin at a key.
func moveTo(number int, from string) rebalance.Move {
	b := rebalance.Group{Name: "b", From: from}
	return rebalance.Move{Goal: b, Source: "b", Destination: "a", ShardMap: rebalance.ShardMap{Number: number, Groups: []rebalance.Group{{Name: "a"}, b}}}
}

func Example_applyPhase() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the phase\tof move\twith the goal\tthe group")
	for _, e := range []rebalance.Entry{
		{Do: rebalance.Take, Move: moveTo(2, "p")},
		{Do: rebalance.Copy, Move: moveTo(2, "p")},
		{Do: rebalance.Plan, Move: moveTo(2, "p")},
		{Do: rebalance.Plan, Move: moveTo(2, "t")},
		{Do: rebalance.Drop, Move: moveTo(1, "m")},
		{Do: rebalance.Plan, Move: moveTo(3, "t")},
	} {
		m := rebalance.NewMap(tree.New())
		m.State = rebalance.State{Group: "a", Move: moveTo(2, "p"), Phase: rebalance.Copy}
		r, err := m.Change(1, e.Record())
		if err != nil {
			panic(err)
		}
		does := "carries it out"
		if r.Status == kv.Conflict {
			does = "refuses"
		} else if m.State.Phase == rebalance.Copy && m.State.Move.Number() == 2 {
			does = "says yes, and changes nothing"
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\n", e.Do, e.Move.Number(), e.Move.Goal.From, does)
	}
	// Output:
	// the phase   of move   with the goal   the group
	// take        2         p               carries it out
	// copy        2         p               says yes, and changes nothing
	// plan        2         p               says yes, and changes nothing
	// plan        2         t               refuses
	// drop        1         m               refuses
	// plan        3         t               carries it out
}

func Example_applyTake() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "index\tAhead\tv\tClock\tAhead afterwards\tthe version of the next entry")
	for _, row := range []struct{ index, ahead, clock kv.Version }{{40, 0, 30}, {40, 0, 90}, {40, 51, 30}, {40, 51, 100}} {
		m, move := rebalance.NewMap(tree.New()), moveTo(2, "p")
		move.Clock = row.clock
		m.State = rebalance.State{Group: "a", Move: move, Phase: rebalance.Copy, Ahead: row.ahead}
		if _, err := m.Change(row.index, rebalance.Entry{Do: rebalance.Take, Move: move}.Record()); err != nil {
			panic(err)
		}
		next := m.Apply(kv.Entry{Version: row.index + 1, Command: kv.Put("nina", nil)})
		fmt.Fprintf(w, "%d\t%d\t%d\t%d\t%d\t%d\n", row.index, row.ahead, row.index+row.ahead, row.clock, m.State.Ahead, next.Version)
	}
	// Output:
	// index   Ahead   v    Clock   Ahead afterwards   the version of the next entry
	// 40      0       40   30      0                  41
	// 40      0       40   90      51                 92
	// 40      51      91   30      51                 92
	// 40      51      91   100     61                 102
}
