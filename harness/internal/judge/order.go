package judge

import (
	"cmp"
	"os"
	"slices"

	"zeyrho/harness/internal/judge/stages"
)

// This file decides when each test runs. A reader wants to hear first about what they are working on.

// urgency says how soon a test runs, and its verdict is printed.
type urgency int

const (
	firstStage urgency = iota // it is quick, and nothing else makes sense unless the store speaks the protocol
	redLastTime
	usual   // from the newest level down
	planned // it fails by design
)

// byUrgency returns the tests of a run by stages in the order in which they run, with the headings for that order.
func (t *options) byUrgency(tests []placedTest) []placedTest {
	if t.step == 0 || t.onlyScenario != "" || t.pieces != (pieceRange{}) {
		return tests
	}
	ordered, urgencies := slices.Clone(tests), map[string]urgency{}
	for i := range ordered {
		test := &ordered[i]
		if test.Traits.ListsRules && t.step < stages.Last { // each stage up to 07 adds its own rules
			newest := slices.IndexFunc(tests, func(other placedTest) bool { return other.level == t.step })
			test.level, test.heading = t.step, tests[newest].heading
		}
		urgencies[test.Name] = t.urgencyOf(*test)
		if urgencies[test.Name] == redLastTime {
			test.heading = "Red last time"
		}
	}
	slices.SortStableFunc(ordered, func(a, b placedTest) int {
		return cmp.Or(cmp.Compare(urgencies[a.Name], urgencies[b.Name]), cmp.Compare(b.level, a.level))
	})
	return ordered
}

func (t *options) urgencyOf(test placedTest) urgency {
	_, err := os.Stat(historyPagePath(t.historyPath(test))) // only a red line leaves a page
	switch {
	case test.failsByDesign:
		return planned
	case test.level == 1:
		return firstStage
	case err == nil:
		return redLastTime
	}
	return usual
}

// maxSlots is about how many nodes may run at once, in all tests together.
const maxSlots = 18

// slots returns how much of the machine a test takes.
func (test placedTest) slots() int64 {
	switch {
	case test.exclusive:
		return maxSlots
	case test.Traits.StartsMany:
		return maxSlots * 2 / 3
	case test.Topology != nil:
		return 3
	}
	return 1
}
