package judge

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slow"
)

// This file tests every part, and every challenge that builds on one.

// scriptedLevel is such a part or challenge.
type scriptedLevel struct {
	stages.Level
	flag string // the flag of try that names it
}

func scriptedLevels() (all []scriptedLevel) {
	for _, level := range stages.Parts() {
		all = append(all, scriptedLevel{level, "-part"})
	}
	for _, level := range stages.Challenges() {
		if course.PartNeededBy(level.Name) != "" {
			all = append(all, scriptedLevel{level, "-challenge"})
		}
	}
	return all
}

// forEachLevel runs a subtest for each of the scriptedLevels, side by side.
func forEachLevel(t *testing.T, test func(*testing.T, scriptedLevel)) {
	for _, l := range scriptedLevels() {
		t.Run(l.Name, func(t *testing.T) {
			t.Parallel()
			test(t, l)
		})
	}
}

// arguments returns the arguments of try that run one test.
func (l scriptedLevel) arguments(test string, command ...string) []string {
	return append([]string{l.flag, l.Name, "-scenario", test, "--"}, command...)
}

// requireAllGreen runs each of l's tests in a subtest.
func (l scriptedLevel) requireAllGreen(t *testing.T, command ...string) {
	for _, s := range l.Tests {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			l.requireGreen(t, s, command...)
		})
	}
}

// requireGreen runs one of l's tests, and returns the folder with the judge's files.
func (l scriptedLevel) requireGreen(t *testing.T, s stages.Test, command ...string) (outputDir string) {
	outputDir = t.TempDir()
	status, said := tryInto(t, outputDir, l.arguments(s.Name, command...)...)
	require.Equal(t, cmdline.ExitOK, status, "%s", said)
	require.Contains(t, unwrapped(said), "✓ "+placedTest{Test: s}.title()+": "+s.Asks)
	return outputDir
}

// concurrentScripts are the tests with several clients. A wrong store ends them early.
var concurrentScripts = []string{"churn", "moving-storm", "two-movers", "bank"}

// With the race detector, only the concurrentScripts of a part run, and its others need FULL=1. The red cases
// show the detector their code, and make languages puts them to right answers.
func TestOurAnswerPassesEveryScript(t *testing.T) {
	forEachLevel(t, func(t *testing.T, l scriptedLevel) {
		if hasRaceDetector() && !slow.Full() && l.flag == "-part" {
			l.Tests = slices.DeleteFunc(slices.Clone(l.Tests), func(s stages.Test) bool { return !slices.Contains(concurrentScripts, s.Name) })
		}
		program := storeProgram(t, l.Name)
		for _, s := range l.Tests {
			t.Run(s.Name, func(t *testing.T) {
				t.Parallel()
				assertEveryPairReached(t, l.requireGreen(t, s, program), s)
			})
		}
	})
}

func TestTeethSpareTheVariantsOfTheParts(t *testing.T) {
	skipUnlessFull(t, "a quarter of a minute for each variant")
	for _, v := range diffsIn(t, mistakes.Variants) {
		if v.Stage() == 0 {
			t.Run(v.Name, func(t *testing.T) { levelOf(t, v).requireAllGreen(t, storeProgram(t, v.Name)) })
		}
	}
}

// levelOf returns the part or the challenge whose answer d changes.
func levelOf(t *testing.T, d mistakes.Diff) scriptedLevel {
	all := scriptedLevels()
	i := slices.IndexFunc(all, func(l scriptedLevel) bool { return l.Name == d.On })
	require.GreaterOrEqual(t, i, 0, "%s must be on a part, or on a challenge that builds on one", d.File())
	return all[i]
}

func TestOurAnswerToAPartKeepsAllEarlierGuarantees(t *testing.T) {
	skipUnlessFull(t, "two minutes for each part")
	for _, l := range scriptedLevels() {
		t.Run(l.Name, func(t *testing.T) {
			runGo(t, filepath.Dir(storeProgram(t, l.Name)), "test", "-vet=off", ".") // make judge-NAME runs them first
			requireVerdict(t, cmdline.ExitOK, l.Name+", and passed the tests of all stages", l.flag, l.Name, "--", storeProgram(t, l.Name))
		})
	}
}

// requireScriptObjects requires that c's test finds the bug, for the right reason.
func (c redCase) requireScriptObjects(t *testing.T) {
	require.NotEmpty(t, c.Saw, `%s needs a line "Saw: REGEXP" after "Red: %s"`, c.store.File(), c.Test)
	l := levelOf(t, c.store)
	s, _ := findTest(t, c.Test)
	dir := t.TempDir()
	status, said := tryInto(t, dir, l.arguments(s.Name, storeProgram(t, c.store.Name))...)
	h := readHistory(t, dir, s.Name)
	saw, hint := scriptFailure(h).Text, scriptHint(h)
	require.Regexp(t, c.Saw, saw, "%s", said)
	require.Contains(t, hint, c.Hint, "%s", said)
	require.Equal(t, c.Hint == "", hint == "", "%s", said)
	require.Equal(t, cmdline.ExitViolation, status, "%s", said)
	for _, words := range []string{"✗ " + s.title() + ": " + s.Asks, "What happened", saw, hint, l.flag + " " + l.Name + " -scenario " + s.Name + " -seed 1 -- "} {
		assert.Contains(t, unwrapped(said), unwrapped(words))
	}
	assert.Empty(t, c.missing(s, h), "nobody raised these objections")
	lead := assertPageAgrees(t, said, h)
	assert.Contains(t, lead, unwrapped(saw))
	assert.Contains(t, lead, unwrapped(hint))
	if check := narrativeChecks[s.Name]; check != nil {
		check(t, slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Code != cause.Narrative }), said)
	}
}

// scriptFailure returns the event with which a script has failed, if it has. A rule of Raft may have been broken first.
func scriptFailure(h history.History) history.Event {
	for _, e := range eventsOf(h, history.Broken) {
		if e.Node == guide.ScriptChecker {
			return e
		}
	}
	return history.Event{}
}

// narrativeChecks holds what the narrative of a test's ✗ must be like.
var narrativeChecks = map[string]func(t *testing.T, narrative []history.Event, said string){
	"random-moves": func(t *testing.T, narrative []history.Event, said string) {
		assert.LessOrEqual(t, len(narrative), 8, "the narrative is not shrunk:\n%s", said)
	},
}

func TestTasksChooseTheirTests(t *testing.T) {
	for tasks, want := range map[string]string{
		"1":    "wrong-group",
		"3-4":  "mover-repeats late-mover there-and-back",
		"9-10": "mover-dies mover-overtaken two-movers",
	} {
		o := options{part: course.Shards, onlyScenario: tasks, startTimeout: 1}
		require.NoError(t, o.checkTests())
		var names []string
		for _, q := range o.tests() {
			names = append(names, q.Name)
		}
		assert.Equal(t, want, strings.Join(names, " "))
	}
}

func TestTheTasksOfAPartAreInOrder(t *testing.T) {
	for _, level := range stages.Parts() {
		last := 1
		for _, s := range level.Tests {
			assert.GreaterOrEqual(t, s.Traits.Task, last, s.Name)
			last = s.Traits.Task
		}
		assert.DirExists(t, filepath.Join(repository(t), "solutions", "from-scratch", level.Name))
	}
}

func TestAPartIsRefusedWithFlagsThatContradictIt(t *testing.T) {
	const tasks = "the tasks of shards are 1 to 10"
	for flags, want := range map[string]string{
		"-part paxos":                      "there is no part \"paxos\": choose from " + course.ListParts(),
		"-part shards -stage 7":            "leave out -stage",
		"-part shards -level 1":            "leave out -stage",
		"-part shards -cluster":            "leave out -stage",
		"-part shards -raft":               "-raft",
		"-part shards -challenge reads":    "leave out -part",
		"-part shards -scenario 0":         tasks,
		"-part shards -scenario 11":        tasks,
		"-part shards -scenario 3-1":       tasks,
		"-part shards -scenario 1-11":      tasks,
		"-part shards -scenario 1-":        "choose from hello",
		"-part shards -scenario 1-2-3":     "choose from hello",
		"-part shards -scenario locks":     "choose from hello",
		"-part shards -scenario 1-3 -json": "name a test, and not a task",
		"-stage 8 -scenario 1-3":           "choose from hello",
		"-stage 8 -scenario one-move":      "choose from hello",
	} {
		t.Run(flags, func(t *testing.T) {
			requireVerdict(t, cmdline.ExitUsage, want, strings.Fields(flags+" -- true")...)
		})
	}
}
