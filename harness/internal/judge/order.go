package judge

import (
	"cmp"
	"os"
	"slices"

	"zeyrho/harness/internal/judge/stages"
)

// This file decides in which order the verdicts come. A reader wants to hear first about what they are working on.

// urgency says how soon a test runs, and its verdict is printed.
type urgency int

const (
	foremost urgency = iota // stage 01, without which nothing else makes sense; and all tests, if byUrgency leaves them alone
	redLastTime
	newest  // the newest stage or part
	older   // from the newest level down
	planned // it fails by design
)

// byUrgency returns the tests of a run by stages in the order of their verdicts, with the headings for that order.
// A sheet needs every verdict, so none of its tests is more urgent than another.
func (t *options) byUrgency(tests []placedTest) []placedTest {
	if t.step == 0 || t.printJSON || t.onlyScenario != "" || t.pieces != (pieceRange{}) {
		return tests
	}
	var top placedTest // one of the newest level
	for _, test := range tests {
		if !test.failsByDesign {
			top = test
		}
	}
	ordered := slices.Clone(tests)
	for i := range ordered {
		test := &ordered[i]
		test.urgency = t.urgencyOf(*test, top.level)
		switch test.urgency {
		case redLastTime:
			test.heading = "Red last time"
		case newest:
			test.heading = top.heading
		}
	}
	slices.SortStableFunc(ordered, func(a, b placedTest) int {
		if a.urgency != b.urgency || a.urgency == newest {
			return cmp.Compare(a.urgency, b.urgency)
		}
		return cmp.Compare(b.level, a.level)
	})
	return ordered
}

func (t *options) urgencyOf(test placedTest, newestLevel int) urgency {
	_, err := os.Stat(historyPagePath(t.historyPath(test))) // only a red line leaves a page
	switch {
	case test.failsByDesign:
		return planned
	case test.level == 1:
		return foremost
	case err == nil && !test.NeedsReadableMessages(): // another test must first show whether they are
		return redLastTime
	case test.level == newestLevel:
		return newest
	case test.Traits.ListsRules && t.step < stages.Last: // each stage up to 07 adds its own rules
		return newest
	}
	return older
}
