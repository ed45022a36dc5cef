package matrix

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// The scenarios in this file run the steps' own clients, servers and loops in one process, behind a
// gateway that mistreats requests. See package gateway, and the driver's verb of that name.

func badGateway() Scenario {
	return Scenario{
		Name: "bad-gateway",
		Asks: "Requests and replies are lost, delayed, duplicated and refused, and nodes fail as they serve them: is any client told that nothing happened when something did? Is every counter zero afterwards?",
		Cells: forColumns(clustered, behindGateway("keys", 7,
			check.Once, freshOnly(workload.Linearizable), freshOnly(check.Scans), check.Session, check.Versions)),
	}
}

func gatewayLists() Scenario {
	return Scenario{
		Name:  "gateway-lists",
		Asks:  "Behind a bad gateway, transactions and plain requests append to lists in up to three groups, and read them in the middle of commits: is there an order that explains everything they saw?",
		Cells: forColumns(feature.Transactions.Columns(), behindGateway("lists", 20, check.Isolation, check.Witness("model"))),
	}
}

func gatewayBank() Scenario {
	return Scenario{
		Name: "gateway-bank",
		Asks: "Behind a bad gateway, money moves between accounts in up to three groups, and empty accounts are deleted: is the total always right?",
		Cells: forColumns(feature.Transactions.Columns(),
			behindGateway("transfers", 10, check.Bank("acct-", 0, "faults", check.Quiet), check.Witness("model"))),
	}
}

// gatewayFaults are the faults that make a gateway bad, as package gateway records them.
var gatewayFaults = []string{
	"the request is lost", "the reply is lost", "the request is late", "the reply is late",
	"the request comes again later", "the request is refused", nodeDies,
}

const nodeDies = "the node dies before it replies"

// behindGateway returns a cell for a workload that ends with requests by hand.
func behindGateway(what string, seeds int, checkers ...check.Checker) Cell {
	load := gatewayLoad{what: what, seeds: seeds, batch: 5, clients: 5, ops: 150, needs: gatewayFaults}
	return load.cell(workload.With(checkers, workload.AnsweredWithoutFaults, check.Witness("answers"))...)
}

// gatewayLoad is a workload of the driver's verb gateway.
type gatewayLoad struct {
	what         string
	seeds        int      // runs at the size Quick
	batch        int      // runs per start of the driver
	clients, ops int      // the numbers in each run
	calm         bool     // it has no random faults, so every outcome is known
	needs        []string // each must begin the text of an event in at least one run
}

// cell returns a cell that runs l with one seed after another.
func (l gatewayLoad) cell(checkers ...check.Checker) Cell {
	inside := []check.Checker{check.Witness("inside")} // it comes before its symptoms
	c := Cell{World: Sim, Expect: Pass, hasGoroutines: true, Checkers: slices.Concat(inside, checkers, []check.Checker{check.Witness(cause.SecondActChecker)})}
	passes := func(h *history.History) bool { return check.All(c.Judge(h)).Verdict == check.Pass }
	c.Run = func(r *rig.Run) {
		tryGateway(r, l, l.seeds*map[rig.Size]int{rig.Quick: 1, rig.Thorough: 3, rig.Full: 40}[r.Size], passes)
	}
	return c
}

// tryGateway keeps the history of the first run that does not pass, or else of the last. While a needed
// fault has not struck, there are more runs: see simcheck.Batches.
func tryGateway(r *rig.Run, l gatewayLoad, seeds int, passes func(*history.History) bool) {
	r.Must(os.MkdirAll(r.Dir, 0o755))
	var h history.History
	defer func() { r.Rec.Take(h) }()

	runs, struck := 0, 0 // all runs, and those in which a fault left an outcome unknown
	missing := slices.Clone(l.needs)
	isLacking := func() bool { return len(missing) > 0 || struck == 0 && !l.calm }
	for done, batch := range simcheck.Batches(seeds, l.batch, isLacking) {
		runs += batch
		first := 1 + (r.Seed-1)*mostSeeds + uint64(done)
		files, _, err := adapterOf(r).RunDriver(r.Ctx, "gateway", "-what", l.what, "-column", column(r), "-dir", r.Dir,
			"-clients", fmt.Sprint(max(1, l.clients)), "-ops", fmt.Sprint(max(1, l.ops)), "-seed", fmt.Sprint(first), "-seeds", fmt.Sprint(batch))
		r.Must(err)
		for file := range strings.Lines(string(files)) {
			h, err = cmdline.ReadHistory(strings.TrimSuffix(file, "\n"))
			r.Must(err)
			if !passes(&h) {
				return
			}
			if slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Outcome == history.Unknown }) {
				struck++
			}
			missing = slices.DeleteFunc(missing, func(need string) bool {
				return slices.ContainsFunc(h.Events, func(e history.Event) bool { return strings.HasPrefix(e.Text, need) })
			})
		}
	}
	if len(missing) > 0 {
		r.Fail(fmt.Errorf("too little happened: none of %d runs had %q", runs, missing))
	}
	if struck == 0 && !l.calm {
		r.Fail(fmt.Errorf("too little happened: in %d runs, no outcome was unknown", runs))
	}
}

// freshOnly leaves out the reads that are promised less than the latest state.
func freshOnly(c check.Checker) check.Checker {
	return check.Only(func(op history.Op) bool { return op.Level != "session" && op.Level != "stale" }, c)
}
