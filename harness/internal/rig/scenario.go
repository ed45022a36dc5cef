package rig

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/topology"
)

// Expect is the verdict that a cell ought to have.
type Expect string

// The verdicts that a cell can be expected to have.
const (
	Pass  Expect = "pass"  // the step must survive
	Safe  Expect = "safe"  // it may refuse, but never lie or lose
	Fails Expect = "fails" // the named checker must see the violation
	NA    Expect = "n/a"   // the question makes no sense for the step
)

// The two worlds.
const (
	Real = "real" // processes, signals, sockets
	Sim  = "sim"  // a world that the harness makes up: schedules, crash images
)

// Cell is one scenario against one step, in one world.
type Cell struct {
	Column  string // "01", "02", … "07-election"
	World   string // Real or Sim
	Expect  Expect
	FixedBy string // if Fails: the step that turns the cell green
	Checker string // if Fails: the checker that must see it
	Why     string // if Fails: what the red cell means, in one sentence

	// Question is what this cell asks. The two worlds may ask a scenario's question in different
	// ways. All, Find and Levels set it in every cell.
	Question string

	Flags []string // extra flags for the step's program
	Syncs []string // sync policies; each restart of step 04 takes the next
	// Lazy keeps the nodes' default settings, under which they take no snapshot in a run this
	// short. Otherwise, from step 06 on, they take many.
	Lazy     bool
	Patience time.Duration // the client programs' timeout per request; 0 means 2 s
	Groups   bool          // there are two clusters, and each has some of the keys
	Bare     bool          // skip the initial check that the store is empty
	Plain    bool          // clients of a reader's own store do not use its sessions

	CustomTopology topology.Topology // nil means that Column and Groups decide; see Cell.topology
	Power          bool              // every end of a reader's server is a power failure, if this machine can do that

	// Run makes the history. The store has been started and is empty. If the harness cannot
	// do its work, the verdict is inconclusive: see Run.must.
	Run func(*Run)
	// Checkers judge the history.
	Checkers []check.Checker

	StartsNothing bool // Run starts the store's programs itself
}

// Scenario is a row of the matrix.
type Scenario struct {
	Name     string
	Question string // what it asks, in one sentence, unless a cell has its own question
	Cells    []Cell

	// Hints and Traits are for the judge, when it asks the scenario of a reader's store.
	Hints  guide.Hints
	Traits guide.Traits
}

// Columns returns the columns of the matrix, in order. There is one per step, or one per answer
// where a step has several.
func Columns() []string { return feature.Columns() }

// StepOf returns the number of the step that a column belongs to.
func StepOf(column string) string { return feature.Step(column) }

// Cell returns the cell of a column and world.
func (s Scenario) Cell(column, world string) (Cell, bool) {
	for _, c := range s.Cells {
		if c.Column == column && c.World == world {
			return c, true
		}
	}
	return Cell{}, false
}

// Once returns the scenario with only the cheaper cell for each column. The baseline is the
// exception: it shows for every step that the real program works.
func (s Scenario) Once() Scenario {
	s.Cells = slices.DeleteFunc(slices.Clone(s.Cells), func(c Cell) bool {
		cheap := Real
		if feature.Cluster.In(c.Column) && s.Name != "baseline" {
			cheap = Sim
		}
		_, both := s.Cell(c.Column, cheap)
		return both && c.World != cheap
	})
	return s
}

// atRest is the checker for counters that must be zero when all requests have ended.
const atRest = "rest"

// Judge runs the cell's checkers on a history. A program that crashed by itself is a violation in
// every cell, and so is a counter that is not zero at rest, or a second act that goes wrong. If the
// harness had trouble, that is a finding too: such a run proves nothing.
func (c Cell) Judge(h *history.History) []check.Finding {
	findings := check.Judge(h, c.Checkers...)
	var panics, ends []check.Finding // a panic comes before its symptoms; ends says why the run ended early
	for _, e := range h.Events {
		switch e.Kind {
		case history.Broken:
			if e.Node == atRest || e.Node == SecondAct {
				findings = append(findings, check.Witness(e.Node)(h))
			}
			if e.Node == cause.RaftChecker { // the cause comes before its symptoms
				findings = slices.Insert(findings, 0, check.Witness(cause.RaftChecker)(h))
			}
		case history.Crash:
			crash := check.Finding{Checker: "crash", Verdict: check.Violation, Reason: describeCrash(h, e), Cause: e.Code}
			if panicked.MatchString(e.Text) {
				panics = append(panics, crash)
			} else {
				ends = append(ends, excuseIfStarved(h, crash, &e, false))
			}
		case history.Overdue:
			ends = append(ends, JudgeOverdue(h, e))
		case history.Trouble:
			ends = append(ends, check.Finding{Checker: "harness", Verdict: check.Inconclusive, Reason: e.Text})
		}
	}
	for i, f := range findings {
		findings[i] = excuseIfStarved(h, f, nil, f.Checker == c.Checker) // c.Checker is set only if the cell must fail
	}
	return slices.Concat(panics, findings, ends)
}

// describeCrash returns the sentence for the event of a crash.
func describeCrash(h *history.History, e history.Event) string {
	if h.Header.Column == YourServer && e.Node == ServerName {
		return "Your store " + e.Text
	}
	return strings.TrimSpace(e.Node + " " + e.Text)
}

// panicked matches the words with which a crash reports a panic.
var panicked = regexp.MustCompile(`\b(panic|fatal error)\b`)

// JudgeOverdue judges a wait in vain, which began e.Value seconds before e.
func JudgeOverdue(h *history.History, e history.Event) check.Finding {
	e.Late = true
	return excuseIfStarved(h, check.Finding{Checker: "overdue", Verdict: check.Violation, Reason: e.Text}, &e, false)
}

// AsExpected reports whether the findings of a run are what the cell ought to show. A cell that
// must fail has to fail by its own checker alone: every other promise judged in the same run must
// hold.
func (c Cell) AsExpected(findings []check.Finding) bool {
	seen := false
	for _, f := range findings {
		want := check.Pass
		if c.Expect == Fails && f.Checker == c.Checker {
			want = check.Violation
			seen = true
		}
		if f.Verdict != want {
			return false
		}
	}
	return c.Expect == NA || seen || (c.Expect != Fails && len(findings) > 0)
}
