package judge

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/judge/part"
	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/mistakes"
)

// This file tests every part, and every challenge that builds on one, with its table in mistakes.Tables.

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
		if challenge.Needs(level.Name) != "" {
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

// bugsOf returns the bugs that some tables have for a test.
func bugsOf(test string, tables ...string) (all []mistakes.Bug) {
	for _, name := range tables {
		for _, b := range mistakes.Tables[name].Bugs {
			if b.Test == test {
				all = append(all, b)
			}
		}
	}
	return all
}

// rightProgram returns our answer to a part or a challenge.
func rightProgram(t *testing.T, name string) string {
	return buildOnce(t, "right "+name, func(program string) {
		dir := t.TempDir()
		require.NoError(t, mistakes.WriteRight(repository(t), dir, name))
		runGo(t, dir, "build", "-buildvcs=false", "-o", program)
	})
}

// switchedProgram returns that answer with the bugs and variants that its arguments name.
func switchedProgram(t *testing.T, name string) string {
	return buildOnce(t, "switched "+name, func(program string) {
		dir := t.TempDir()
		require.NoError(t, mistakes.WriteSwitched(repository(t), dir, name))
		runGo(t, dir, "build", "-buildvcs=false", "-o", program)
	})
}

// asking returns the arguments of try that run one test.
func (l scriptedLevel) asking(test string, command ...string) []string {
	return append([]string{l.flag, l.Name, "-scenario", test, "--"}, command...)
}

// requireAllGreen asks each of l's tests in a subtest.
func (l scriptedLevel) requireAllGreen(t *testing.T, command ...string) {
	for _, s := range l.Tests {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			requireVerdict(t, cmdline.ExitOK, "✓ "+placedTest{Test: s}.title()+": "+s.Asks, l.asking(s.Name, command...)...)
		})
	}
}

// concurrentScripts are the tests with several clients. A wrong store ends them early.
var concurrentScripts = []string{"churn", "moving-storm", "two-movers", "bank"}

// With the race detector, only the concurrentScripts of a part run at every change, and its others need FULL=1. The red cases
// show the detector their code, and make languages puts them to right answers.
func TestOurAnswerPassesEveryScript(t *testing.T) {
	forEachLevel(t, func(t *testing.T, l scriptedLevel) {
		if hasRaceDetector() && testing.Short() && l.flag == "-part" {
			l.Tests = slices.DeleteFunc(slices.Clone(l.Tests), func(s stages.Test) bool { return !slices.Contains(concurrentScripts, s.Name) })
		}
		l.requireAllGreen(t, rightProgram(t, l.Name))
	})
}

func TestOtherRightAnswersPassEveryScript(t *testing.T) {
	skipIfShort(t, "a quarter of a minute for each variant")
	for _, l := range scriptedLevels() {
		for _, v := range mistakes.Tables[l.Name].Variants {
			t.Run(v.Name, func(t *testing.T) { l.requireAllGreen(t, switchedProgram(t, l.Name), v.Name) })
		}
	}
}

func TestOurAnswerToAPartKeepsAllEarlierGuarantees(t *testing.T) {
	skipIfShort(t, "two minutes for each part")
	for _, l := range scriptedLevels() {
		t.Run(l.Name, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, mistakes.WriteRight(repository(t), dir, l.Name))
			runGo(t, dir, "test", "-vet=off", ".") // make judge-NAME runs them first
			requireVerdict(t, cmdline.ExitOK, l.Name+", and keeps the guarantees of all stages", l.flag, l.Name, "--", rightProgram(t, l.Name))
		})
	}
}

func TestEveryScriptFailsAWrongStore(t *testing.T) {
	t.Parallel()
	forEachLevel(t, func(t *testing.T, l scriptedLevel) {
		tested := 0
		for _, s := range l.Tests {
			for i, b := range bugsOf(s.Name, l.Name) {
				tested++
				t.Run(s.Name+" "+b.Name, func(t *testing.T) {
					if i > 0 {
						skipIfShort(t, "some seconds")
					}
					t.Parallel()
					l.requireRed(t, s, b)
				})
			}
		}
		assert.Len(t, mistakes.Tables[l.Name].Bugs, tested, "a bug names a test that is not run")
	})
}

// requireRed requires that s finds b, for the right reason. Like redCase.ask, it tries three times.
func (l scriptedLevel) requireRed(t *testing.T, s stages.Test, b mistakes.Bug) {
	const attempts = 3
	var status int
	var said, saw, hint string
	var failure history.Event
	var h history.History
	for range attempts {
		dir := t.TempDir()
		status, said = tryInto(t, dir, l.asking(s.Name, switchedProgram(t, l.Name), b.Name)...)
		h = readHistory(t, dir, s.Name)
		failure = scriptFailure(h)
		saw, hint = failure.Text, scriptHint(h)
		if regexp.MustCompile(b.Saw).MatchString(saw) && strings.Contains(hint, b.Hint) {
			break
		}
		t.Logf("an attempt has missed it: %q, %q", saw, hint)
	}
	require.Regexp(t, b.Saw, saw, "%s", said)
	require.Contains(t, hint, b.Hint, "%s", said)
	require.Equal(t, b.Hint == "", hint == "", "%s", said)
	if status == cmdline.ExitInconclusive && failure.Late {
		t.Skip("the script objects, but this machine is too busy for a ✗")
	}
	require.Equal(t, cmdline.ExitViolation, status, "%s", said)
	for _, words := range []string{"✗ " + placedTest{Test: s}.title() + ": " + s.Asks, "What happened", saw, hint, l.flag + " " + l.Name + " -scenario " + s.Name + " -seed 1 -- "} {
		assert.Contains(t, unwrapped(said), unwrapped(words))
	}
	if check := storyChecks[s.Name]; check != nil {
		check(t, slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Code != cause.Story }), said)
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

// storyChecks holds what the story of a test's ✗ must be like.
var storyChecks = map[string]func(t *testing.T, story []history.Event, said string){
	"random-moves": func(t *testing.T, story []history.Event, said string) {
		assert.LessOrEqual(t, len(story), 8, "the story is not shrunk:\n%s", said)
	},
}

func TestPiecesChooseTheirTests(t *testing.T) {
	for pieces, want := range map[string]string{
		"1":    "wrong-group",
		"3-4":  "mover-repeats late-mover there-and-back",
		"9-10": "mover-dies mover-overtaken two-movers",
	} {
		o := options{part: part.Shards, onlyScenario: pieces, startTimeout: 1}
		require.NoError(t, o.checkTests())
		var names []string
		for _, q := range o.tests() {
			names = append(names, q.Name)
		}
		assert.Equal(t, want, strings.Join(names, " "))
	}
}

func TestThePiecesOfAPartAreInOrder(t *testing.T) {
	for _, level := range stages.Parts() {
		last := 1
		for _, s := range level.Tests {
			assert.GreaterOrEqual(t, s.Traits.Piece, last, s.Name)
			last = s.Traits.Piece
		}
		assert.DirExists(t, filepath.Join(repository(t), "solutions", "from-scratch", level.Name))
	}
}

func TestAPartIsRefusedWithFlagsThatContradictIt(t *testing.T) {
	const pieces = "the pieces of shards are 1 to 10"
	for flags, want := range map[string]string{
		"-part paxos":                      "there is no part \"paxos\": choose from " + part.List(),
		"-part shards -step 7":             "leave out -step",
		"-part shards -level 1":            "leave out -step",
		"-part shards -cluster":            "leave out -step",
		"-part shards -raft":               "-raft",
		"-part shards -challenge reads":    "leave out -part",
		"-part shards -scenario 0":         pieces,
		"-part shards -scenario 11":        pieces,
		"-part shards -scenario 3-1":       pieces,
		"-part shards -scenario 1-11":      pieces,
		"-part shards -scenario 1-":        "choose from hello",
		"-part shards -scenario 1-2-3":     "choose from hello",
		"-part shards -scenario locks":     "choose from hello",
		"-part shards -scenario 1-3 -json": "name a test, and not a piece",
		"-step 8 -scenario 1-3":            "choose from hello",
		"-step 8 -scenario one-move":       "choose from hello",
	} {
		t.Run(flags, func(t *testing.T) {
			requireVerdict(t, cmdline.ExitUsage, want, strings.Fields(flags+" -- true")...)
		})
	}
}
