package judge

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/mistakes/demand"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
)

// This file keeps the list of demands complete. It starts no store: other tests show that each wrong store is red.

// demanding is a passage, and the tests that may speak for it.
type demanding struct {
	demand.Passage
	tests []string
	stage int // of a task; 0 in a part
}

// firstStageOf holds the stage that a section of the protocol begins with, unless that is the first.
var firstStageOf = map[string]int{"Sessions": 3, "Three nodes": 5, "The messages": 5, "Transactions": 8}

// foldersThatMustBeRed holds the folders whose lines "Red: TEST" are checked by a test of ours.
var foldersThatMustBeRed = []string{mistakes.Wrong, mistakes.Classic, mistakes.Shortcuts, mistakes.Parts, mistakes.Demands, mistakes.CrashPoints}

func TestEveryDemandOfThePagesIsTestedOrConfessed(t *testing.T) {
	rows, err := demand.ReadList(repository(t))
	require.NoError(t, err)
	passages := slices.Concat(protocolSentences(t), challengeSentences(t), stageTasks(t), partTasks(t))

	for _, p := range passages {
		if !slices.ContainsFunc(rows, p.isIn) {
			t.Errorf("%s lacks this passage. Add it below [%s], with its evidence; the top of that file says how:\n%s", demand.ListFile, p.Place, p.Text)
		}
	}
	for _, row := range rows {
		i := slices.IndexFunc(passages, func(p demanding) bool { return p.isIn(row) })
		switch {
		case i < 0:
			t.Errorf("%s:%d: docs/%s no longer has this passage. Reword or delete it:\n%s", demand.ListFile, row.Line, row.Place, row.Text)
		case row.Evidence == nil:
			t.Errorf("%s:%d: add an indented line of evidence below this passage", demand.ListFile, row.Line)
		default:
			for _, e := range row.Evidence {
				if err := passages[i].accept(e); err != nil {
					t.Errorf("%s:%d: %v", demand.ListFile, e.Line, err)
				}
			}
		}
	}
}

func TestFalseEvidenceForADemandIsRefused(t *testing.T) {
	p := demanding{demand.Passage{Task: 2, Confessions: "The judge doesn't test clocks."}, []string{"hello", raftrules.Name}, 5}
	for _, c := range []struct{ kind, words, want string }{
		{"wrong", "no-such-store", "there is no"},
		{"wrong", "ignores-after", "none of this passage's tests"},
		{"wrong", "accepts-a-gap", "name its rule"},
		{"wrong", "quick-start", "no test requires"},
		{"rule", "no such rule", "has no rule"},
		{"rule", "a log has no gaps", "task 05.3"},
		{"spoilt", "hello GET /nowhere", "has no such row"},
		{"spoilt", "multi-key POST /txn", "none of this passage's tests"},
		{"untested", "disks", "the page must say"},
		{"untested", "", "the page must say"},
		{"no demand", "", "say why"},
		{"tested", "somehow", "none of wrong"},
	} {
		assert.ErrorContains(t, p.accept(demand.Evidence{Kind: c.kind, Words: c.words}), c.want, c)
	}
}

func (p demanding) isIn(row demand.Row) bool { return row.Place == p.Place && row.Text == p.Text }

// accept returns an error unless e is evidence for p.
func (p demanding) accept(e demand.Evidence) error {
	switch e.Kind {
	case "wrong":
		return p.acceptWrongStore(e.Words)
	case "spoilt":
		return p.acceptSpoiltAnswer(e.Words)
	case "rule":
		return p.acceptRule(e.Words)
	case "untested":
		if e.Words == "" || !strings.Contains(p.Confessions, e.Words) {
			return fmt.Errorf(`the page must say %q, in a paragraph of this task or section that says "doesn't test", or in "What the judge doesn't test"`, e.Words)
		}
	case "no demand":
		if p.Task > 0 && e.Words == "" {
			return errors.New("a task usually has a lesson: say why this one has none, after a colon")
		}
	default:
		return fmt.Errorf("%q is none of wrong, spoilt, rule, untested and no demand", e.Kind)
	}
	return nil
}

func (p demanding) acceptWrongStore(name string) error {
	d, err := mistakes.Named(name)
	if err != nil {
		return err
	}
	if !slices.Contains(foldersThatMustBeRed, d.Folder) {
		return fmt.Errorf("no test requires %s to be red: choose a store in one of %v", d.File(), foldersThatMustBeRed)
	}
	var tests []string
	for _, red := range d.Red {
		tests = append(tests, red.Test)
	}
	if p.Task > 0 && slices.Equal(tests, []string{raftrules.Name}) {
		return fmt.Errorf(`the test rules covers many tasks, so in place of %s, name its rule: "rule: NAME"`, name)
	}
	return p.acceptTests(tests...)
}

func (p demanding) acceptSpoiltAnswer(words string) error {
	test, request, _ := strings.Cut(words, " ")
	if !slices.ContainsFunc(protocolRows[test], func(row protocolRow) bool { return row.method+" "+row.path == request }) {
		return fmt.Errorf(`protocolRows in judge/protocol_test.go has no such row: write "spoilt: TEST METHOD PATH", not %q`, words)
	}
	return p.acceptTests(test)
}

func (p demanding) acceptRule(name string) error {
	stage, task := raftrules.TaskOf(name)
	switch {
	case stage == 0:
		return fmt.Errorf("package raftrules has no rule %q", name)
	case p.Task == 0:
		return p.acceptTests(raftrules.Name)
	case stage != p.stage || task != p.Task:
		return fmt.Errorf("that rule belongs to task %02d.%d: choose one of this task", stage, task)
	}
	return nil
}

// acceptTests returns an error unless one of tests may speak for p.
func (p demanding) acceptTests(tests ...string) error {
	if slices.ContainsFunc(tests, func(test string) bool { return slices.Contains(p.tests, test) }) {
		return nil
	}
	return fmt.Errorf("that is red in %v, and in none of this passage's tests. Make one of these find it: %v", tests, p.tests)
}

func namesIn(levels ...stages.Level) (names []string) {
	for _, level := range levels {
		for _, q := range level.Tests {
			names = append(names, q.Name)
		}
	}
	return names
}

// protocolSentences gives a section the tests of the stages that need it, and those of its part.
func protocolSentences(t *testing.T) (all []demanding) {
	passages, err := demand.Sentences(repository(t), "protocol.md", "Keys and values", "Challenges")
	require.NoError(t, err)
	levels, _ := stages.UpTo(stages.Last)
	for _, p := range passages {
		_, heading, _ := strings.Cut(p.Place, ": ")
		tests := namesIn(levels[max(firstStageOf[heading], 1)-1:]...)
		if firstStageOf[heading] == stages.Last { // this test of stage 07 sends transactions once a store has them
			tests = append(tests, "held-writes")
		}
		all = append(all, demanding{Passage: p, tests: append(tests, scriptsOf(strings.ToLower(heading))...)})
	}
	return all
}

// scriptsOf returns the tests of a part, or of a challenge that builds on one.
func scriptsOf(name string) []string {
	for _, l := range scriptedLevels() {
		if l.Name == name {
			return namesIn(l.Level)
		}
	}
	return nil
}

// challengeSentences returns the protocol of each challenge that has its own.
func challengeSentences(t *testing.T) (all []demanding) {
	for name, headings := range map[string]struct{ from, until string }{
		course.TwoPhaseCommit: {"The participants' protocol", "Hints for the participants"},
		course.Coordinator:    {"The coordinator's protocol", "Hints for the coordinator"},
	} {
		passages, err := demand.Sentences(repository(t), "challenges.md", headings.from, headings.until)
		require.NoError(t, err)
		for _, p := range passages {
			all = append(all, demanding{Passage: p, tests: scriptsOf(name)})
		}
	}
	return all
}

// stageTasks gives a task the tests that its stage adds, and any other that its text names.
func stageTasks(t *testing.T) (all []demanding) {
	levels, _ := stages.UpTo(stages.Last)
	for i, level := range levels {
		pages, err := filepath.Glob(filepath.Join(repository(t), "docs", "from-scratch", fmt.Sprintf("%02d-*.md", i+1)))
		require.NoError(t, err)
		require.Len(t, pages, 1)
		for _, p := range tasksOf(t, filepath.Base(pages[0])) {
			named := slices.DeleteFunc(namesIn(levels...), func(test string) bool { return !strings.Contains(p.Body, "`"+test+"`") })
			all = append(all, demanding{p, append(namesIn(level), named...), i + 1})
		}
	}
	return all
}

// partTasks gives a task the tests that ONLY= chooses with its number, and the protocol's confessions about its part.
func partTasks(t *testing.T) (all []demanding) {
	for _, name := range course.Parts() {
		tasks := tasksOf(t, name+".md")
		confessed := confessionsAbout(t, name)
		for _, p := range tasks {
			p.Confessions += "\n" + confessed
			var tests []string
			for _, q := range (&options{step: stages.Last, part: name}).tests() {
				if q.Traits.Task == p.Task {
					tests = append(tests, q.Name)
				}
			}
			all = append(all, demanding{Passage: p, tests: tests})
		}
	}
	return all
}

// confessionsAbout returns what the protocol's section on a part says that the judge doesn't test.
func confessionsAbout(t *testing.T, name string) string {
	passages := protocolSentences(t)
	i := slices.IndexFunc(passages, func(p demanding) bool { return strings.EqualFold(p.Place, "protocol.md: "+name) })
	require.GreaterOrEqual(t, i, 0, "protocol.md has no section on %s", name)
	return passages[i].Confessions
}

func tasksOf(t *testing.T, page string) []demand.Passage {
	tasks, err := demand.Tasks(repository(t), "from-scratch/"+page)
	require.NoError(t, err)
	require.NotEmpty(t, tasks, "%s has no numbered headings", page)
	return tasks
}
