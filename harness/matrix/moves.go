//go:build !nohttp

package matrix

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// In the scenarios of this file, the borders between groups move. The simulated cells run behind the
// gateway of gateway.go.

func movingKeys() Scenario {
	return Scenario{
		Name:  "moving-keys",
		Asks:  "Two movers move shard boundaries, pause and die, and a third group joins, while clients with old maps read, write and scan: does every key behave as if it had stayed where it was?",
		Cells: forColumns(feature.Transactions.Columns(), whileMoving("moving-keys", workload.Linearizable, keyByKey(check.Versions))),
	}
}

func movingLists() Scenario {
	return Scenario{
		Name:  "moving-lists",
		Asks:  "Shard boundaries move while transactions append to lists and read ranges: is there an order that explains everything they saw?",
		Cells: forColumns(feature.Transactions.Columns(), whileMoving("moving-lists", check.Isolation)),
	}
}

func movingBank() Scenario {
	bank := check.Bank("acct-", 0, "faults", check.Quiet)
	return Scenario{
		Name: "moving-bank",
		Asks: "Accounts move between groups while money moves between accounts. Movers die halfway, and so do leaders: is the total always right?",
		Cells: append(forColumns(feature.Transactions.Columns(), whileMoving("moving-transfers", bank)), Cell{
			Column: "08", World: Real, Expect: Pass, Groups: true, Run: moveAndDie,
			Checkers: []check.Checker{workload.AnsweredWithoutFaults, bank, listsOnly(check.Isolation), check.Witness("shares"), workedAfterMove},
		}),
	}
}

func moverDies() Scenario {
	load := gatewayLoad{what: "movers", seeds: 20, batch: 20, calm: true}
	load.needs = []string{"a copy is held up", "a late copy with old values", "a drop is held up", "a transaction puts every key", "clients put"}
	for _, step := range []string{"freeze", "copy", "take", "drop", "done"} {
		load.needs = append(load.needs, "the mover dies before it sends "+step)
	}
	c := load.cell(workload.With(moveAssertions(), check.Witness("model"))...)
	return Scenario{
		Name:  "mover-dies",
		Asks:  "A move is abandoned after any step, overtaken by another mover, or meets a write or a prepared transaction: does every key keep its value and its version, and is it back within a second?",
		Cells: forColumns(feature.Transactions.Columns(), c),
	}
}

// whileMoving returns a cell in which two movers work alongside the clients of a workload.
func whileMoving(what string, checkers ...check.Checker) Cell {
	load := gatewayLoad{what: what, seeds: 20, batch: 20, clients: 3, ops: 18}
	load.needs = []string{"it is paused before", "it dies after", "the spare group has joined", nodeDies}
	return load.cell(slices.Concat(checkers, moveAssertions(), []check.Checker{workload.AnsweredWithoutFaults})...)
}

// moveAssertions returns the checkers of every simulated run with moves. If no border has moved,
// nothing is recorded under "moved", and the run is inconclusive.
func moveAssertions() []check.Checker {
	return []check.Checker{check.Witness("shares"), check.Witness("available"), check.Witness("moved")}
}

// keyByKey applies c to the plain operations on each key. Groups have no versions in common, but a
// key takes its versions along.
func keyByKey(c check.Checker) check.Checker {
	return func(h *history.History) check.Finding {
		byKey := map[string][]history.Op{}
		for _, op := range h.Ops {
			if op.Kind != history.Txn {
				byKey[op.Key] = append(byKey[op.Key], op)
			}
		}

		found := c(&history.History{Header: h.Header})
		for _, key := range slices.Sorted(maps.Keys(byKey)) {
			if found.Verdict == check.Pass {
				found = c(&history.History{Header: h.Header, Ops: byKey[key]})
			}
		}
		return found
	}
}

// workedAfterMove is inconclusive unless a transaction began after a border had moved, and committed
// while the faults went on.
func workedAfterMove(h *history.History) check.Finding {
	some := *h
	some.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
		return !slices.ContainsFunc(h.Ops, func(op history.Op) bool {
			return op.Kind == history.Txn && op.Phase == "faults" && op.Status == history.Done && op.Call > e.At
		})
	})
	return check.Witness("moved")(&some)
}

// moveAndDie moves the border between a and b three times, by hand. Each time the mover walks away
// halfway, and the leader that took its last step is killed. The clients keep their first map.
func moveAndDie(r *rig.Run) {
	a, b := r.Group("a"), r.Group("b")
	moves := []abandonedMove{
		{splitPoint: "acct-1", key: "acct-1", steps: []*rig.Cluster{a, a}},
		{splitPoint: "acct-3", key: "acct-2", steps: []*rig.Cluster{a, b, a}},
		{splitPoint: "acct-2", key: "acct-2", steps: []*rig.Cluster{a, a, b, b}},
	}
	runWithDriver(a, func() {
		awaitEntries(a, 10)
		for i, m := range moves {
			abandonMove(r, i+1, m)
		}
	}, "txns", "-groups", shardMapFile(r), "-what", "both", "-clients", "6", "-ops", fmt.Sprint(r.Scaled(150)), "-for", fmt.Sprintf("%ds", r.Scaled(90)))

	for _, c := range []*rig.Cluster{a, b} {
		var s layoutReport
		c.AwaitLeader()
		r.Must(getJSON(c, c.Leader, "/layout/transit", &s))
		settled := s.Layout.Number == len(moves) && !s.Frozen && len(s.Items) == 0
		r.Expect("shares", settled, "after %d moves, the group with node %s has layout %d and %d keys in transit (frozen: %v)",
			len(moves), c.Node(1).Name, s.Layout.Number, len(s.Items), s.Frozen)
	}
}

// abandonedMove is a move of b's border that is given up halfway.
type abandonedMove struct {
	splitPoint string         // where b will begin
	key        string         // a key that moves
	steps      []*rig.Cluster // the group of each step that is sent, from the plan on
}

// layoutReport is the part of a group's answer at /layout that says how far a move has got.
type layoutReport struct {
	Layout struct{ Number int }
	Frozen bool
	Items  []struct{ Key string }
}

// abandonMove sends the steps of m as move n, and kills the leader that took the last. It then reads the
// key at the source until the move is done: whoever needs a frozen key finishes its move.
func abandonMove(r *rig.Run, n int, m abandonedMove) {
	primary, source := m.steps[0], m.steps[1]
	names := []string{"plan", "freeze", "copy", "take"}
	for i, c := range m.steps {
		body := fmt.Sprintf(`{"move": %d, "do": %q}`, n, names[i])
		if i == 0 {
			body = fmt.Sprintf(`{"move": %d, "do": "plan", "group": "b", "from": %q}`, n, m.splitPoint)
		}
		r.Await("a group accepts "+body, leaderAccepts(c, "/move", body))
	}

	last := m.steps[len(m.steps)-1]
	r.RecordFault(last.Node(last.Leader).Name, fmt.Sprintf("kill -9 after the %s of move %d, and the mover is gone", names[len(m.steps)-1], n))
	cases.ForceFailover(last)
	isDone := leaderAccepts(primary, "/move", fmt.Sprintf(`{"move": %d, "do": "done"}`, n))
	r.Await(fmt.Sprintf("move %d is done, because somebody needs a key", n), func() bool {
		source.AwaitLeader()
		r.Send(rig.OpTimeout, curl.Request{Method: http.MethodGet, Path: "/kv/" + m.key}, source.Node(source.Leader).Addr)
		var s layoutReport
		if getJSON(source, source.Leader, "/layout", &s) != nil || s.Layout.Number != n {
			return false
		}
		// A request that finishes a move may be cut off before the last step, which no key waits for.
		return isDone()
	})
	r.Expect("moved", true, "group b begins at %q", m.splitPoint)
}
