package judge

import (
	"cmp"
	"os"
	"slices"

	"zeyrho/harness/internal/judge/stages"
)

// This file decides in which order the tests run. A reader wants to hear first about what they are working on.

// urgency says how soon a test runs, and its verdict is printed.
type urgency int

const (
	firstStage urgency = iota // it is quick, and nothing else makes sense unless the store speaks the protocol
	redLastTime
	usual   // from the newest level down
	planned // it fails by design
)

// byUrgency returns the tests of a run by stages in the order in which they run, with the headings for that order.
// It marks as urgent those of stage 01, those that were red last time, and those of the newest level. A sheet
// needs every verdict, so none of its tests is urgent.
func (t *options) byUrgency(tests []placedTest) []placedTest {
	if t.step == 0 || t.printJSON || t.onlyScenario != "" || t.pieces != (pieceRange{}) {
		return tests
	}
	type rank struct {
		urgency urgency
		level   int
	}
	newestLevel := 0
	for _, test := range tests {
		if !test.failsByDesign {
			newestLevel = test.level
		}
	}
	ordered, ranks := slices.Clone(tests), map[string]rank{}
	for i, test := range tests {
		r := rank{t.urgencyOf(test), test.level}
		if test.Traits.ListsRules && t.step < stages.Last { // each stage up to 07 adds its own rules
			newest := slices.IndexFunc(tests, func(other placedTest) bool { return other.level == t.step })
			r.level, ordered[i].heading = t.step, tests[newest].heading
		}
		if r.urgency == redLastTime {
			ordered[i].heading = "Red last time"
		}
		ordered[i].isUrgent = r.urgency < usual || r.level == newestLevel
		ranks[test.Name] = r
	}
	slices.SortStableFunc(ordered, func(a, b placedTest) int {
		x, y := ranks[a.Name], ranks[b.Name]
		return cmp.Or(cmp.Compare(x.urgency, y.urgency), cmp.Compare(y.level, x.level))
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
	case err == nil && !test.NeedsReadableMessages(): // another test must first show whether they are
		return redLastTime
	}
	return usual
}

// startOrder returns the indexes of the tests in the order in which they start. Unless that is a matter of
// urgency, those that run alone come first. One of them in the middle would leave the machine half idle while it
// waits for the others to end.
func (t *options) startOrder(tests []placedTest) []int {
	var alone, others []int
	for i, test := range tests {
		if test.exclusive && (t.printJSON || t.anyRaft) {
			alone = append(alone, i)
		} else {
			others = append(others, i)
		}
	}
	return append(alone, others...)
}
