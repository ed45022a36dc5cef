package judge

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/cmdline"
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
	if t.step == 0 || t.printJSON || t.onlyScenario != "" || t.tasks != (taskRange{}) {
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
		if test.urgency != foremost && test.urgency != planned && t.isNewest(*test, top.level) {
			test.heading = top.heading
		}
		if test.urgency == redLastTime {
			test.heading += " (failed last time)"
		}
	}
	slices.SortStableFunc(ordered, func(a, b placedTest) int {
		if a.urgency != b.urgency || a.urgency < older {
			return cmp.Compare(a.urgency, b.urgency)
		}
		return cmp.Compare(b.level, a.level)
	})
	return ordered
}

func (t *options) urgencyOf(test placedTest, newestLevel int) urgency {
	switch {
	case test.failsByDesign:
		return planned
	case test.level == 1:
		return foremost
	case t.wasRed(test) && !test.NeedsReadableMessages(): // another test must first show whether they are
		return redLastTime
	case t.isNewest(test, newestLevel):
		return newest
	}
	return older
}

// isNewest reports whether a test belongs to the newest level. Each stage up to 07 adds its own rules.
func (t *options) isNewest(test placedTest, newestLevel int) bool {
	return test.level == newestLevel || test.Kind == stages.Rules && t.step < stages.Last
}

// storeDigest identifies the store by its command and its folder, so it stays the same when the code changes.
func (t *options) storeDigest() string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q %q", t.workDir, t.command)))
}

// wasRed reports whether the latest run of a test was of this store, and ended in a ✗.
func (t *options) wasRed(test placedTest) bool {
	path := t.historyPath(test)
	if _, err := os.Stat(historyPagePath(path)); err != nil { // every ✗ leaves a page, so most histories need not be read
		return false
	}
	h, err := cmdline.ReadHistory(path)
	return err == nil && h.Header.Store == t.storeDigest() && eventsOf(h, cause.Verdict) != nil
}

const aboveOlderStages = "Now the earlier stages, newest first, in case a change has broken one."

// aboveUnbroken is the heading of a planned failure that has not happened.
const aboveUnbroken = "A test from the next stage, which does not count yet"

// headingsAbove returns the lines between the verdict on previous and the verdict on test.
func (test placedTest) headingsAbove(previous placedTest) (lines []string) {
	if test.failsByDesign {
		lines = append(lines, "")
	}
	if test.urgency == older && previous.urgency != older {
		lines = append(lines, aboveOlderStages)
	}
	if test.heading != previous.heading {
		lines = append(lines, test.heading)
	}
	return lines
}

// isFoundation reports whether a ✗ in a later stage waits for this test, which may show the same bug more simply.
// The tests of a cluster would take too long for that. Stage 01 has had its turn.
func (test placedTest) isFoundation() bool {
	return test.urgency == older && 1 < test.level && test.level <= firstStageWithDisk
}
