package matrix

import (
	"fmt"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/rig"
)

// The scenarios in this file kill processes.

func killRestart() rig.Scenario {
	const why = "The map lived in the memory of one process: after kill -9, acknowledged writes are gone. Step 02's file would have kept them."
	s, once := cases.KillRestartCase(), cases.KillCase().Cells[0]
	s.Cells = []rig.Cell{
		{
			Column: "01", World: rig.Real, Expect: rig.Fails, FixedBy: "04", Checker: "durability",
			Run: func(r *rig.Run) { cases.LoadWithKills(r, 1, 1, 100) }, Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Durable, rig.LivenessChecker(1)},
			Why: why,
		},
		{
			Column: "02", World: rig.Real, Expect: rig.Pass, Run: func(r *rig.Run) { cases.LoadWithKills(r, 4, 3, 5) },
			Checkers: []check.Checker{rig.AnsweredWithoutFaults, check.Durable, rig.LivenessChecker(4), rig.Linearizable, check.Versions, check.Coverage(check.Need{OK: 100, Faults: []string{"kill -9"}})},
		},
		{
			Column: "03", World: rig.Real, Expect: rig.Fails, FixedBy: "04", Checker: "durability",
			Run: once.Run, Checkers: once.Checkers,
			Why: why,
		},
		{
			Column: "04", World: rig.Real, Expect: rig.Pass, Run: s.Cells[0].Run, Flags: []string{"-segment", "8192"}, Syncs: []string{"never", "20ms", "batch"},
			Checkers: s.Cells[0].Checkers,
		},
	}
	return s
}

func holderKilled() rig.Scenario {
	return rig.Scenario{
		Name:     "holder-killed",
		Question: "A process is killed in the middle of a write, holding the lock: do the others carry on without ever seeing half a write?",
		Cells: []rig.Cell{{
			Column: "02", World: rig.Real, Expect: rig.Pass, Run: killHolders, Flags: largeFileFlags,
			Checkers: []check.Checker{
				rig.AnsweredWithoutFaults, rig.Linearizable, check.Versions, rig.LivenessChecker(4), check.Torn("k"), check.Counter("counter"),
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
	faults := r.SpreadFaults(4, 4*each, rig.Fault{Text: "a client is stopped while it holds the lock, and killed", Do: func() {
		w := catchHolder(r)
		r.Expect("holder", true, "client %d held the lock when it was killed", w.N)
		w.Close()
	}})
	// With large values, a holder spends most of its time writing.
	write, count := rig.Checksummed(each, 32<<10, rig.Keys(3)), rig.Increments(each, "counter")
	r.Load("faults", 4, func(w *rig.Worker) {
		if w.N%2 == 0 {
			count(w)
		} else {
			write(w)
		}
	}, faults...)
	r.CheckLiveness(4)
	r.ReadBack(append(rig.Keys(3), "counter")...)
}

// catchHolder stops a process of step 02 while it holds the writers' lock. It returns that
// process's worker.
func catchHolder(r *rig.Run) *rig.Worker {
	for range 40 {
		w := r.SomeWorker()
		if p := w.Current(); p != nil {
			held, err := p.StopHolding(r.Ctx, r.File(), 200)
			r.Must(err)
			if held {
				return w
			}
		}
	}
	r.Must(fmt.Errorf("no client could be stopped while it held the lock of %s", r.File()))
	return nil
}
