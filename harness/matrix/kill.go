package matrix

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

// The scenarios in this file kill processes.

func killRestart() Scenario {
	const why = "The map lived in the memory of one process: after kill -9, acknowledged writes are gone. Step 02's file would have kept them."
	once := cases.Kill()
	return rowOf(cases.KillRestart(restartWithNextSync), []Cell{
		{
			Column: "01", World: Real, Expect: Fails, FixedBy: "04", Checker: "durability",
			Run: func(r *rig.Run) { cases.LoadWithKills(r, 1, 1, 100) }, Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Durable, workload.Liveness(1)},
			Asks: once.Asks, Why: why,
		},
		{
			Column: "02", World: Real, Expect: Pass, Run: func(r *rig.Run) { cases.LoadWithKills(r, 4, 3, 5) },
			Checkers: []check.Checker{workload.AnsweredWithoutFaults, check.Durable, workload.Liveness(4), workload.Linearizable, check.Versions, check.Coverage(check.Need{OK: 100, Faults: []string{"kill -9"}})},
		},
		{
			Column: "03", World: Real, Expect: Fails, FixedBy: "04", Checker: "durability",
			Run: once.Run, Checkers: once.Checkers,
			Asks: once.Asks, Why: why,
		},
		{Column: "04", World: Real, Expect: Pass, Flags: []string{"-segment", "8192"}},
		{ // a node's real loop, which no simulation runs
			Column: "05", World: Real, Expect: Pass, Run: killAllNodes, Irreplaceable: true,
			Checkers: workload.With(once.Checkers, check.Coverage(check.Need{Faults: []string{allKilled}})),
			Asks:     "All nodes are killed at once under load, and restart: is every acknowledged write still there?",
		},
	})
}

const allKilled = "kill -9 of every node, and restart"

// killAllNodes kills the whole cluster under load, and only then starts it again.
func killAllNodes(r *rig.Run) {
	c := r.Cluster()
	cases.LoadWithFault(r, 4, 1, 100, rig.Fault{Node: "store", Text: allKilled, Do: func() {
		c.KillAll()
		c.Start(c.Group.Except()...)
		c.AwaitLeader()
	}})
}

// restartWithNextSync restarts the server of step 04 with one sync policy after another.
func restartWithNextSync(r *rig.Run, i int) rig.Fault {
	f, policy := cases.PlainRestart(r, i), []string{"never", "20ms", "batch"}[i%3]
	f.Text += " with -sync " + policy
	f.Do = func() {
		commandOf(r.TheServer()).flags = append(slices.Clone(adapterOf(r).cell.Flags), "-sync", policy)
		r.KillAndRestart()
	}
	return f
}

func holderKilled() Scenario {
	return Scenario{
		Name: "holder-killed",
		Asks: "A process is killed in the middle of a write, holding the lock: do the others carry on without ever seeing half a write?",
		Cells: []Cell{{
			Column: "02", World: Real, Expect: Pass, Run: killHolders, Flags: largeFileFlags,
			Checkers: []check.Checker{
				workload.AnsweredWithoutFaults, workload.Linearizable, check.Versions, workload.Liveness(4), check.Torn("k"), check.Counter("counter"),
				check.Gap("faults", 2*time.Second), check.Coverage(check.Need{OK: 150, Faults: []string{"a client is stopped"}}), check.Witness("holder"),
			},
		}},
	}
}

// largeFileFlags makes the file big enough for large values. On a busy machine it may take many tries to
// catch a holder, and all that time the others keep writing.
var largeFileFlags = []string{"-size", fmt.Sprint(128 << 20)}

// killHolders kills processes of step 02, each while it holds the lock.
func killHolders(r *rig.Run) {
	each := r.Scaled(40)
	faults := workload.SpreadFaults(r, 4, 4*each, rig.Fault{Text: "a client is stopped while it holds the lock, and killed", Do: func() {
		w := catchHolder(r)
		r.Expect("holder", true, "client %d held the lock when it was killed", w.N)
		w.Close()
	}})
	// With large values, a holder spends most of its time writing.
	r.Load("faults", 4, workload.WithCounting(2, each, workload.Checksummed(each, 32<<10, workload.Keys(3))), faults...)
	workload.CheckLiveness(r, 4)
	r.ReadBack(append(workload.Keys(3), "counter")...)
}

// catchHolder stops a process of step 02 while it holds the writers' lock. It returns that
// process's worker.
func catchHolder(r *rig.Run) *rig.Worker {
	for range 40 {
		w := r.SomeWorker()
		if p := w.Current(); p != nil {
			held, err := p.StopHolding(r.Ctx, sharedFile(r), 200)
			r.Must(err)
			if held {
				return w
			}
		}
	}
	r.Must(fmt.Errorf("no client could be stopped while it held the lock of %s", sharedFile(r)))
	return nil
}
