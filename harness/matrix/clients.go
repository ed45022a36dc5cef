package matrix

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/workload"
)

// The scenarios in this file need no faults: users are enough.

func baseline() Scenario {
	shared := cases.Baseline("kä/6")
	run, checkers := shared.Run, shared.Checkers
	return rowOf(shared, append([]Cell{
		{Column: "01", World: Real, Expect: Pass, Checkers: workload.With(checkers, check.Witness("api")), Run: func(r *rig.Run) {
			// The shell copies every value, so only a caller of the API can see whether the map
			// holds on to the caller's slice.
			ops, ok, said := runLibraryLoad(r, []check.Checker{check.Model}, "model", "-ops", fmt.Sprint(r.Scaled(2000)))
			r.ExpectResult("api", errors.New(said), ok, "%d calls of the library, with every buffer overwritten after use: %s", len(ops), said)
			run(r)
		}},
		{Column: "02", World: Real, Expect: Pass},
		{Column: "03", World: Real, Expect: Pass},
		{Column: "04", World: Real, Expect: Pass},
	}, forColumns(clustered, Cell{World: Real, Expect: Pass, Checkers: workload.With(checkers, convergenceCheckers...), Run: func(r *rig.Run) {
		run(r)
		r.ReadBack()
	}})...))
}

func contention() Scenario {
	return rowOf(cases.Contention(), append([]Cell{
		{
			Column: "01", World: Real, Expect: Fails, FixedBy: "02", Checker: "goroutines",
			Why:      "A race condition: two goroutines changed one map at once, and updates were lost or the process crashed.",
			Run:      func(r *rig.Run) { runGoroutines(r, slices.Repeat([]string{"map"}, 10)...) }, // a race shows by chance
			Checkers: []check.Checker{check.Witness("goroutines")},
		},
		{
			Column: "02", World: Real, Expect: Pass, Checkers: []check.Checker{check.Witness("goroutines")},
			Run: func(r *rig.Run) { runGoroutines(r, "locked", "sharded", "mapped") },
		},
		{
			Column: "02", World: Sim, Expect: Pass, Checkers: []check.Checker{check.Witness("interleavings")},
			Run: func(r *rig.Run) { runInterleavings(r, "locked", "sharded", "mapped") },
		},
		{Column: "03", World: Real, Expect: Pass},
		{
			Column: "04", World: Real, Expect: Pass, Checkers: workload.With(workload.AtomicCheckers(), check.Counter("counter"), check.Witness("shared"), check.Witness("closed")),
			Run: func(r *rig.Run) {
				runHeld(r, "sharing")
				cases.Contended(r)
			},
		},
	}, forColumns(clustered, Cell{World: Real, Expect: Pass, Run: cases.Contended, Checkers: workload.With(workload.AtomicCheckers(), append(convergenceCheckers, check.Counter("counter"))...)})...))
}

// runGoroutines drives stores inside one process, from several goroutines.
func runGoroutines(r *rig.Run, stores ...string) {
	for _, store := range stores {
		ops, ok, said := runLibraryLoad(r, []check.Checker{workload.Linearizable, check.Versions, check.Scans},
			"goroutines", "-store", store, "-clients", "8", "-ops", fmt.Sprint(r.Scaled(1000)))
		adapterOf(r).driverOps = ops
		r.ExpectResult("goroutines", errors.New(said), ok, "%s, %d operations by 8 goroutines: %s", store, len(ops), said)
		if !ok {
			return
		}
	}
}

// runInterleavings has the driver run each store's code with its steps in every order.
func runInterleavings(r *rig.Run, stores ...string) {
	for _, store := range stores {
		got, _ := driverJSON[driverout.Explore](r, "explore", "-what", store)
		said := "all as guaranteed"
		if got.Verdict != check.Pass {
			narrative, _, _ := strings.Cut(got.Narrative, describe.Conclusion) // the rest repeats the reason
			said = strings.TrimRight(got.Reason+"\n"+narrative, "\n")
		}
		r.Expect("interleavings", got.Verdict == check.Pass, "%s, %d schedules: %s", store, got.Schedules, said)
	}
}

func manyProcesses() Scenario {
	checkers := workload.With(workload.AtomicCheckers(), check.Torn("k"), check.Counter("counter"))
	return Scenario{
		Name: "many-processes",
		Asks: "Several processes use one store: do they all see the same data?",
		Cells: append([]Cell{
			{
				Column: "01", World: Real, Expect: Fails, FixedBy: "02", Checker: "linearizability", Run: func(r *rig.Run) { sharedFileLoad(r) },
				Checkers: []check.Checker{workload.Linearizable},
				Why:      "Every process has its own map, so the others never see its writes.",
			},
			{Column: "02", World: Real, Expect: Pass, Run: manyProcesses02, Checkers: workload.With(checkers, check.Witness("handles"))},
			{Column: "03", World: Real, Expect: Pass, Run: manyProcesses03, Checkers: workload.With(checkers, check.Witness("one-owner"))},
			{Column: "04", World: Real, Expect: Pass, Run: manyProcesses04, Checkers: workload.With(checkers, check.Witness("one-owner"))},
		}, forColumns(clustered, Cell{World: Real, Expect: Pass, Run: manyProcesses04, Checkers: workload.With(checkers, append(convergenceCheckers, check.Witness("one-owner"))...)})...),
	}
}

// sharedFileLoad has four processes increment a counter and write values that carry a checksum.
func sharedFileLoad(r *rig.Run, faults ...rig.Fault) {
	r.Load("warm-up", 4, func(w *rig.Worker) {
		workload.Increments(r.Scaled(10))(w)
		workload.Checksummed(r.Scaled(20), 64, workload.Keys(3))(w)
	}, faults...)
	r.ReadBack(append(workload.Keys(3), "counter")...)
}

// manyProcesses02 adds an accident peculiar to step 02: a process opens the file a second time and closes
// that handle again. It must keep its lock.
func manyProcesses02(r *rig.Run) {
	_, ok, said := runLibraryLoad(r, []check.Checker{workload.Linearizable, check.Versions}, "handles", "-ops", fmt.Sprint(r.Scaled(400)))
	r.ExpectResult("handles", errors.New(said), ok, "one process opens the file twice and closes one of the two: %s", said)
	sharedFileLoad(r)
}

// manyProcesses03 adds an accident peculiar to step 03: a second server on the first server's address.
func manyProcesses03(r *rig.Run) {
	s := r.TheServer()
	expectStartRefused(r, "one-owner", 1, "in use", args(s, s.Addr, "")...)
	sharedFileLoad(r)
}

// manyProcesses04 adds the accidents peculiar to step 04, in the middle of the load: a second server on
// the first server's address, and another on its directory.
func manyProcesses04(r *rig.Run) {
	sharedFileLoad(r, rig.Fault{At: 60, Node: "second server", Text: "a second server comes to the address, and to the directory", Do: func() {
		s := r.TheServer()
		expectStartRefused(r, "one-owner", 1, "in use", args(s, s.Addr, filepath.Join(r.Dir, "another"))...)
		expectStartRefused(r, "one-owner", 1, "another process", args(s, "127.0.0.1:0", s.Dir)...)
	}})
}
