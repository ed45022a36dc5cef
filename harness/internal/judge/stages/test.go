package stages

import (
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/topology"
)

// Test is one line of the judge's verdict. Most tests set only the first five fields.
type Test struct {
	Name     string          // what ONLY= takes
	Asks     string          // one sentence: what happens, and what must hold
	Run      func(*rig.Run)  // makes the history; the store has been started and is empty
	Checkers []check.Checker // judge the history
	Hints    guide.Hints     // the usual causes of a red line

	Traits   guide.Traits
	Topology topology.Topology // nil means a single server; see onCluster
	Patience time.Duration     // the clients' timeout for a request; 0 means 2 s

	Power         bool // every kill is a power failure, if this machine can do that
	Plain         bool // clients do not use sessions
	Bare          bool // skip the initial check that the store is empty
	StartsNothing bool // Run starts the store's programs itself
}

// Level is a list of tests under one heading: a stage, a part, a challenge, or a level of try.
type Level struct {
	Name  string
	Tests []Test
}

// Column returns what a history of t names as its column.
func (t Test) Column() string {
	if t.Topology == nil {
		return feature.YourServer
	}
	return feature.YourNodes
}

// Judge runs the test's checkers on a history; see rig.Judge.
func (t Test) Judge(h *history.History) []check.Finding { return rig.Judge(h, t.Checkers, "") }

// fromCase returns a test that the matrix runs too.
func fromCase(c cases.Case, hints guide.Hints) Test {
	return Test{Name: c.Name, Asks: c.Asks, Run: c.Run, Checkers: c.Checkers, Hints: hints}
}

// clusterSize is the number of nodes that every store must support.
const clusterSize = 3

// OnCluster returns t, run on three nodes unless it has a topology of its own.
func (t Test) OnCluster() Test {
	if t.Topology == nil {
		t.Topology = topology.Single(clusterSize)
	}
	return t
}

func onCluster(tests ...Test) []Test {
	for i, t := range tests {
		tests[i] = t.OnCluster()
	}
	return tests
}

// withoutRetries turns off retries of writes, so that mistakes with retries show up in their own tests.
func withoutRetries(tests ...Test) []Test {
	for i := range tests {
		tests[i].Plain = true
	}
	return tests
}
