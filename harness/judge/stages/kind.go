package stages

// Kind says how a test meets the store. The table kinds says what follows from that.
type Kind int

// The kinds of test.
const (
	Plot       Kind = iota // clients and faults on a running store; most tests are plots
	Protocol               // single requests to a store that may not be able to list its keys yet
	Script                 // it starts its own groups, tells its own narrative and chooses its own hint; see package testbed
	Standalone             // it starts a node for each conversation or image of a disk, and judges each by itself
	Rules                  // the same, and its history has a verdict on each rule, which is shown below its own
)

// kinds says what a test gets without asking for it.
var kinds = map[Kind]struct {
	startedStore bool // its server or cluster is up before Run is called
	emptyCheck   bool // a first list must show no keys
	fixture      bool // the common checkers and, unless the test has NoEnding, draws and an ending; see checkers.go and fixture.go
}{
	Plot:       {startedStore: true, emptyCheck: true, fixture: true},
	Protocol:   {startedStore: true, fixture: true},
	Script:     {fixture: true},
	Standalone: {},
	Rules:      {},
}
