// Package grade turns the judge's results into points, and writes them out for a teacher.
package grade

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
)

// Result is what came of one test.
type Result string

// The results. Only Pass earns a point. Unchecked and Inconclusive prove nothing against the store,
// so they do not count towards the points possible.
const (
	Pass         Result = "pass"
	Fail         Result = "fail"
	Skipped      Result = "skipped"      // the store lacks the feature
	NotAsked     Result = "not asked"    // judging ended before this test
	Unchecked    Result = "not checked"  // this machine cannot see a sync
	Inconclusive Result = "inconclusive" // even when it was run again
)

func (r Result) counts() bool { return r != Unchecked && r != Inconclusive }

// Mark returns the sign that stands for r.
func (r Result) Mark() string {
	switch r {
	case Pass:
		return "✓"
	case Fail:
		return "✗"
	case Unchecked, Inconclusive:
		return "?"
	}
	return "–"
}

// Test is one line of a sheet. Its JSON form is stable.
type Test struct {
	Name    string   `json:"name"`
	Level   int      `json:"level"` // its level or stage; a challenge comes after the last stage
	Asks    string   `json:"asks"`
	Result  Result   `json:"result"`
	Why     string   `json:"why,omitempty"`
	Again   string   `json:"again,omitempty"`   // the command that repeats a failure or an inconclusive run
	Figures []string `json:"figures,omitempty"` // what a challenge has measured
}

// Sheet is the verdict on one store. Its JSON form is stable.
type Sheet struct {
	Folder    string `json:"clone" xml:"name,attr"`
	Exercise  string `json:"exercise" xml:"classname,attr"` // always ownStore
	Verdict   string `json:"verdict" xml:"status,attr"`     // NotJudged, TooSlow, or what the Scale calls the level reached
	Why       string `json:"why,omitempty" xml:"failure,omitempty"`
	Points    int    `json:"points" xml:"-"`
	Possible  int    `json:"possible" xml:"-"`
	Undecided int    `json:"undecided" xml:"-"`       // how many tests are left out of Possible
	Again     string `json:"again,omitempty" xml:"-"` // repeats the first failure, or else the first inconclusive run
	Tests     []Test `json:"questions" xml:"-"`
}

// ownStore takes the place of an exercise's number in the verdict on a store.
const ownStore = "your own store"

// The verdicts on a store that could not be judged to the end.
const (
	NotJudged = "not judged"
	TooSlow   = "too slow"
)

// Scale returns the verdict on a store that has passed every test up to a level.
type Scale func(level int) string

// Score adds up the results of a store's tests, which are in the order of their levels.
func Score(folder string, tests []Test, scale Scale) Sheet {
	s := Sheet{Folder: folder, Exercise: ownStore, Tests: tests}
	s.Points = slicesx.Count(tests, func(test Test) bool { return test.Result == Pass })
	s.Possible = slicesx.Count(tests, func(test Test) bool { return test.Result.counts() })
	s.Undecided = len(tests) - s.Possible
	for _, r := range []Result{Fail, Inconclusive} {
		if i := indexOf(tests, r); i >= 0 && s.Again == "" {
			s.Again = tests[i].Again
		}
	}

	reached := levelsBefore(tests, func(test Test) bool { return test.Result != Pass })
	possible := levelsBefore(tests, func(test Test) bool { return test.Result != Pass && test.Result.counts() })
	s.Verdict, s.Why = scale(reached), reasons(tests)
	if possible > reached {
		s.Why = fmt.Sprintf("Up to %s, every test got a ✓ except those marked ?, which are inconclusive.\n%s", scale(possible), s.Why)
	}
	return s
}

// Stopped returns the sheet of a store whose time ran out. It keeps its verdict if it had failed a
// test by then, because no later answer could have changed that.
func (s Sheet) Stopped(why string) Sheet {
	failed, unasked := indexOf(s.Tests, Fail), indexOf(s.Tests, NotAsked)
	if failed < 0 || 0 <= unasked && unasked < failed {
		s.Verdict = TooSlow
	}
	s.Why = strings.TrimSpace(why + "\n" + s.Why)
	return s
}

// Unjudged returns the sheet of a store about which nothing is known, such as one that does not start.
func Unjudged(folder string, tests []Test, why, again string) Sheet {
	s := Sheet{Folder: folder, Exercise: ownStore, Verdict: NotJudged, Why: why, Again: again}
	for _, test := range tests {
		s.Tests = append(s.Tests, Test{Name: test.Name, Level: test.Level, Asks: test.Asks, Result: NotAsked})
	}
	return s
}

// Worse returns the worse result for each test of two runs. One seed that fails is enough to
// fail, and a pass needs every seed.
func Worse(a, b []Test) []Test {
	order := []Result{Pass, Inconclusive, Unchecked, NotAsked, Skipped, Fail}
	worse := slices.Clone(a)
	for i := range worse {
		if slices.Index(order, b[i].Result) > slices.Index(order, a[i].Result) {
			worse[i] = b[i]
		}
	}
	return worse
}

func indexOf(tests []Test, r Result) int {
	return slices.IndexFunc(tests, func(test Test) bool { return test.Result == r })
}

// levelsBefore returns how many levels are complete before the first test that stops the count.
func levelsBefore(tests []Test, stops func(Test) bool) int {
	if i := slices.IndexFunc(tests, stops); i >= 0 {
		return tests[i].Level - 1
	}
	return tests[len(tests)-1].Level
}

// reasons explains every test without a ✓, up to the first failure. That failure often causes the
// later ones, so those are only named.
func reasons(tests []Test) string {
	var lines, later []string
	failed := false
	for _, test := range tests {
		switch {
		case test.Result == Pass, test.Result == NotAsked:
		case failed:
			later = append(later, test.Result.Mark()+" "+test.Name)
		default:
			lines = append(lines, test.explained())
			failed = test.Result == Fail
		}
	}
	if later != nil {
		lines = append(lines, "After that: "+strings.Join(later, ", "))
	}
	return strings.Join(lines, "\n")
}

func (test Test) explained() string {
	text := fmt.Sprintf("%s %s: %s\n%s", test.Result.Mark(), test.Name, test.Asks, test.Why)
	return strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n   ")
}
