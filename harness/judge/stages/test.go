package stages

import (
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/util/slicesx"
)

// Test is one line of the judge's verdict. Most tests set only the first five fields.
type Test struct {
	Name     string          // what ONLY= takes
	Asks     string          // one sentence: what happens, and what must hold
	Run      func(*rig.Run)  // makes the history; Kind says what it finds in place
	Checkers []check.Checker // judge the history, apart from the common checkers; see checkers.go
	Hints    guide.Hints     // the usual causes of a red line

	Kind     Kind
	Traits   guide.Traits
	Topology *topology.Group // its nodes; nil means a single server; see onCluster
	Patience time.Duration   // the clients' timeout for a request; 0 means 2 s

	Power bool // every kill is a power failure, if this machine can do that
	Plain bool // clients do not use sessions

	// These fields say which parts of its fixture the plot cannot bear; see package fixture.
	Ending          Ending
	BeginsEmpty     bool // nothing is written before the plot
	NeedsLittleData bool // nothing is drawn before it that takes space

	sequel *Test // a challenge's test that follows the plot, if the store has that design; see challenge_designs.go

	mayHaveTxns       bool // the store has come as far as stage 08
	sharded           bool // its groups number their versions separately
	versionsMayRepeat bool // even a key's own versions need not grow yet
}

// Ending is how the nodes are restarted after a test's plot.
type Ending int

// The endings. A test demands no more than the pages have taught by the time that it turns green.
const (
	PowerFailure Ending = iota // kill -9 where this machine cannot cut the power
	Kill
	NoEnding // and no draws: the store need not keep anything yet, or its plot leaves it unable to start
)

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

// NeedsReadableMessages reports whether t is skipped once the store's messages are known to be its own. Such a
// store might also support only three nodes.
func (t Test) NeedsReadableMessages() bool {
	return t.Topology != nil && t.Topology.Nodes > clusterSize
}

// onlyIf returns t, which calls first and goes on to its plot only if that reports true.
func (t Test) onlyIf(first func(*rig.Run) bool) Test {
	plot := t.Run
	t.Run = func(r *rig.Run) {
		if first(r) {
			plot(r)
		}
	}
	return t
}

// withEnding returns t with a milder ending: NoEnding for a store that need not keep anything yet, and Kill for one
// that writes its log but need not sync it yet.
func withEnding(ending Ending, t Test) Test {
	t.Ending = ending
	return t
}

// fromCase returns a test that the matrix runs too.
func fromCase(c cases.Case, hints guide.Hints) Test {
	return Test{Name: c.Name, Asks: c.Asks, Run: c.Run, Checkers: c.Checkers, Hints: hints}
}

// clusterSize is the number of nodes that every store must support.
const clusterSize = 3

// OnCluster returns t, run on three nodes unless it has a topology of its own.
func (t Test) OnCluster() Test {
	if t.Topology == nil {
		t.Topology = new(topology.NewGroup("", clusterSize))
	}
	return t
}

func onCluster(tests ...Test) []Test { return slicesx.Map(tests, Test.OnCluster) }

// withoutRetries turns off retries of writes, so that mistakes with retries show up in their own tests.
func withoutRetries(tests ...Test) []Test {
	for i := range tests {
		tests[i].Plain = true
	}
	return tests
}
