package workload

import (
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
)

// Package check takes its limits as arguments. Here they get the values that the judge and the matrix both use.

// AnsweredWithoutFaults judges the phases in which nothing is broken.
var AnsweredWithoutFaults = check.Answered("start", "warm-up", check.Liveness, check.Quiet)

// Linearizable judges single keys; see check.Linearizable. If it cannot decide in time, its verdict is
// inconclusive.
var Linearizable = check.Linearizable(20 * time.Second)

// With returns checkers followed by more, in a new slice.
func With(checkers []check.Checker, more ...check.Checker) []check.Checker {
	return slices.Concat(checkers, more)
}

// AtomicCheckers returns the checkers for a store whose operations on single keys are atomic.
func AtomicCheckers() []check.Checker {
	return []check.Checker{AnsweredWithoutFaults, Linearizable, check.Versions, check.Scans, check.Coverage(check.Need{OK: 100})}
}

// DurableCheckers returns the checkers for a server that loses nothing and applies nothing twice.
func DurableCheckers(workers int) []check.Checker {
	return []check.Checker{AnsweredWithoutFaults, check.Durable, Linearizable, check.Versions, check.Scans, check.Once, check.Counter("counter"), Liveness(workers)}
}

// recoveryOps is the number of operations that each user must complete once the faults are over.
const recoveryOps = 15

// Liveness judges whether n users are served again after the faults; see CheckLiveness.
func Liveness(n int) check.Checker { return check.Live(n, recoveryOps, rig.OpTimeout) }
