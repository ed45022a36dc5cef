package judge

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
)

// everyChoice returns each way to choose tests with flags.
func everyChoice() []options {
	all := []options{{step: 5}, {step: stages.Last}} // rules is cheapest at stage 05
	for step := 1; step < stages.Last; step++ {
		all = append(all, options{step: step})
	}
	for _, name := range course.Parts() {
		all = append(all, options{step: stages.Last, part: name})
	}
	for _, name := range course.Challenges() {
		all = append(all, options{step: stages.Last, part: course.PartNeededBy(name), challenge: name})
	}
	return append(all, options{}, options{cluster: true})
}

// findTest returns a test, and the flags that choose it. It prefers the form that stage 08 is given.
func findTest(t *testing.T, name string) (q placedTest, flags []string) {
	choices := everyChoice()
	if name != raftrules.Name {
		choices = choices[1:]
	}
	for _, o := range choices {
		if o.onlyScenario = name; o.tests() != nil {
			return o.tests()[0], append(o.testFlags(), "-scenario", name)
		}
	}
	require.FailNow(t, "there is no test "+name)
	return q, nil
}

// missingWrongStore tells whoever has added a test what to add next.
const missingWrongStore = `no wrong store shows that %[1]s can fail. Add %[2]s/%[3]s/NAME.diff, like this:

Title: The mistake, in a sentence.
On: 08
Red: %[1]s
Checker: the checker that must object: words of its reason

@@ store.go @@
-	a line of solutions/from-scratch/08/store.go
+	that line with the mistake
`

// To run the wrong stores of one test:
//
//	FULL=1 go test ./harness/judge -run 'WrongStores/^kill$'
func TestTheStagesFailTheirWrongStores(t *testing.T) {
	cases := redCases(t, mistakes.Wrong)
	for _, name := range testNames() {
		assert.NotEmptyf(t, casesOf(name, cases), missingWrongStore, name, mistakes.Home, mistakes.Wrong)
	}
	runByTest(t, slices.DeleteFunc(cases, func(c redCase) bool { return c.followsStages(t) }))
}

// This takes minutes, so check.sh leaves it to the job race.
func TestThePartsAndChallengesFailTheirWrongStores(t *testing.T) {
	runByTest(t, slices.DeleteFunc(redCases(t, mistakes.Wrong), func(c redCase) bool { return !c.followsStages(t) }))
}

// followsStages reports whether c's test belongs to a part or a challenge.
func (c redCase) followsStages(t *testing.T) bool {
	q, _ := findTest(t, c.Test)
	return q.Kind == stages.Script || q.isChallenge()
}

func TestTeethOfTheScripts(t *testing.T) {
	skipUnlessFull(t, "seconds for each bug")
	runByTest(t, redCases(t, mistakes.Parts))
}

func TestTeethOfTheDemands(t *testing.T) {
	skipUnlessFull(t, "seconds for each bug")
	runByTest(t, redCases(t, mistakes.Demands))
}

// runByTest runs cases in a subtest for each of the judge's tests.
func runByTest(t *testing.T, cases []redCase) {
	for _, name := range testNames() {
		if own := casesOf(name, cases); len(own) > 0 {
			t.Run(name, func(t *testing.T) { runRedCases(t, own) })
		}
	}
}

func TestEveryRedCaseNamesATest(t *testing.T) {
	names := testNames()
	for _, d := range diffsIn(t) {
		for _, red := range d.Red {
			assert.True(t, slices.Contains(names, red.Test), "%s: there is no test %q", d.File(), red.Test)
		}
	}
}

func testNames() (names []string) {
	for _, o := range everyChoice() {
		for _, q := range o.tests() {
			names = append(names, q.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// runRedCases runs some cases of one test.
func runRedCases(t *testing.T, cases []redCase) {
	q, _ := findTest(t, cases[0].Test)
	isLight := !q.Traits.RunsAlone && !q.Traits.StartsMany
	if isLight {
		t.Parallel()
	}
	for _, c := range cases {
		t.Run(c.store.Name, func(t *testing.T) {
			if isLight {
				t.Parallel()
			}
			c.skipIfBlind(t)
			if q.Kind == stages.Script {
				c.requireScriptObjects(t)
			} else {
				c.requireCheckersObject(t)
			}
		})
	}
}

// find is findTest, in the form that the stage of c's store is given.
func (c redCase) find(t *testing.T) (q placedTest, flags []string) {
	if stage := c.store.Stage(); 0 < stage && stage < stages.Last {
		if o := (options{step: stage, onlyScenario: c.Test}); o.tests() != nil {
			return o.tests()[0], append(o.testFlags(), "-scenario", c.Test)
		}
	}
	return findTest(t, c.Test)
}

func (c redCase) requireCheckersObject(t *testing.T) {
	require.NotEmpty(t, c.Checkers, `%s needs a line "Checker: NAME" after "Red: %s"`, c.store.File(), c.Test)
	q, flags := c.find(t)
	if q.isChallenge() {
		flags = append(flags, "-beside", referenceFor(t, q))
	}
	dir := t.TempDir()
	status, said := tryInto(t, dir, slices.Concat(flags, []string{"--"}, storeCommand(t, c.store.Name))...)
	h := readHistory(t, dir, q.Name)
	require.Empty(t, c.missing(q, h), "nobody raised these objections, which %s expects:\n%s", c.store.File(), said)
	require.Equal(t, cmdline.ExitViolation, status, "%s", said)
	t.Log("the judge says:\n" + said) // for whoever has added the test, and runs it with -v
	assert.Contains(t, said, fmt.Sprintf("✗ %s: %s", q.Name, q.Asks))
	assert.Contains(t, said, "-scenario "+q.Name+" -seed 1 -- ")
	assert.Contains(t, unwrapped(said), c.Hint)
	assertPageAgrees(t, said, h)
	if c.store.Name == "a-deleted-key-meets-any-condition" {
		assert.NotContains(t, said, "last relevant messages")
	}
	if c.store.Name == "accepts-a-gap" {
		assert.Regexp(t, `(?s)✗ 05\.3 a log has no gaps.*✓ \d+ other rules passed.*The messages that led to the first ✗.*Your node `, said)
	}
}

// referenceFor returns the program that a challenge compares the wrong store with. On a busy machine, stage
// 08 may be as slow as any wrong store, so lone-client gets one that does no work.
func referenceFor(t *testing.T, q placedTest) string {
	if q.Name != "lone-client" {
		return stageProgram(t, 8)
	}
	return storeProgram(t, "acknowledges-at-once")
}

// missing returns the objections that c wants, and that q's checkers do not raise against h.
func (c redCase) missing(q placedTest, h history.History) (all []string) {
	raised := objections(q, h)
	for _, want := range c.Checkers {
		checker, words, _ := strings.Cut(want, ":")
		if reasons, found := raised[checker]; !found || !strings.Contains(strings.Join(reasons, "\n"), strings.TrimSpace(words)) {
			all = append(all, want)
		}
	}
	return all
}

// objections returns, for each of q's checkers that finds a violation in h, everything that it objects to.
// It does not accept a busy machine as an excuse for a late answer.
func objections(q placedTest, h history.History) map[string][]string {
	h.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return e.Kind == history.HeldUp })
	all := map[string][]string{}
	for _, f := range q.Judge(&h) {
		if f.Verdict == check.Violation {
			all[f.Checker] = append(all[f.Checker], f.Reason)
		}
	}
	for _, e := range eventsOf(h, history.Broken) { // a finding quotes only the first
		if _, found := all[e.Node]; found {
			all[e.Node] = append(all[e.Node], e.Text)
		}
	}
	return all
}

// faultCount says how much a test does to a right store.
type faultCount struct {
	starts    int // of the server, or of any node
	kills     int // of a node; the history does not record those of a single server
	linksCut  int
	announced int // all other events of the kind history.Fault
}

// leastFaults holds what some tests of stage 08 must at least do. A right store passes a test that
// has lost one of its faults, and a wrong store may fail it because of another.
var leastFaults = map[string]faultCount{
	"lost-reply":          {1, 0, 0, 6},
	"kill":                {3, 0, 0, 2},
	"kill-restart":        {7, 0, 0, 6},
	"on-the-disk":         {6, 0, 0, 8},
	"disk-full":           {4, 0, 0, 1},
	"lost-reply-and-kill": {5, 0, 0, 4},
	"all-die":             {14, 11, 0, 5},
	"leader-burns":        {5, 3, 4, 5},
	"follower-returns":    {7, 5, 0, 4},
	"on-the-disks":        {15, 13, 0, 18},
	"months-of-writes":    {6, 3, 0, 1},
	"long-gone":           {6, 4, 0, 3},
	"leader-dies":         {4, 1, 0, 1},
	"split":               {3, 0, 4, 2},
	"leader-paused":       {3, 0, 2, 2},
	"held-writes":         {12, 9, 12, 20},
	"forgotten-vote":      {5, 2, 6, 2},
	"stale-log":           {6, 3, 4, 3},
	"late-message":        {5, 2, 0, 3},
	"figure-8":            {3, 0, 12, 5},
	"five-nodes":          {7, 2, 12, 6},
	"multi-key":           {4, 1, 0, 1},
}

func countFaults(h history.History) (n faultCount) {
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Sample && e.Text == "start":
			n.starts++
		case e.Kind == history.Exit:
			n.kills++
		case e.Kind == history.Fault && e.To != "":
			n.linksCut++
		case e.Kind == history.Fault:
			n.announced++
		}
	}
	return n
}

// assertFaultsHappened checks the histories that a run of stage 08 has left in outputDir.
func assertFaultsHappened(t *testing.T, outputDir string) {
	for name, least := range leastFaults {
		t.Run("faults of "+name, func(t *testing.T) {
			for _, c := range casesOf(name, redCases(t, mistakes.Wrong)) {
				c.skipIfBlind(t)
			}
			got := countFaults(readHistory(t, outputDir, name))
			enough := got.starts >= least.starts && got.kills >= least.kills && got.linksCut >= least.linksCut && got.announced >= least.announced
			assert.True(t, enough, "got %+v, want at least %+v", got, least)
		})
	}
}
