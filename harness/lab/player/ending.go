package player

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/zoo"
)

// failure is a story that has failed, and what it has to do with the reader's change.
type failure struct {
	storyrun.Run
	step    int
	file    string
	outcome storyrun.Outcome
	at      int // the first event that went wrong

	isReaders bool // the reader wrote or edited it
	lacksRule bool // the lines that keep its rule have changed
	nearness  change.Nearness
	shared    int // how many names the changed lines share with those of its rule
}

func (o Opening) examine(step int, t storyrun.Run) failure {
	dir := path.Join(folder(step), "stories")
	f := failure{Run: t, step: step, file: path.Join(dir, t.Script), nearness: o.change.To(t.About.Function)}
	if t.Script == "" {
		f.file = gotest.FileOf(o.root, dir, t.Test)
	}
	f.outcome, f.at = t.Outcome()

	isEdited := t.Script != "" && o.change.HasFile(f.file) || o.change.HasTest(dir, t.Test)
	f.isReaders = t.Name != "" && (t.About.Rule == "" || isEdited)
	if removal, err := zoo.Read(filepath.Join(o.root, t.About.Without)); err == nil {
		f.lacksRule, f.shared = change.Disturbs(o.root, removal), o.change.Shares(removal)
	}
	if o.change.IsTuning() && f.outcome != storyrun.Harm { // another number is not another rule
		f.lacksRule = false
	}
	return f
}

// weight orders failures by what they prove.
type weight int

const (
	harmWithoutRule weight = iota
	failureWithoutRule
	harm
	readersOwn // or one that cannot be read
	undecided
)

func (f failure) weight() weight {
	switch {
	case f.isReaders || f.outcome == storyrun.Unreadable:
		return readersOwn
	case f.outcome == storyrun.Harm && f.lacksRule:
		return harmWithoutRule
	case f.lacksRule:
		return failureWithoutRule
	case f.outcome == storyrun.Harm:
		return harm
	}
	return undecided
}

func compareFailures(a, b failure) int {
	if a.weight() == undecided && b.weight() == undecided && a.outcome != b.outcome {
		return cmp.Compare(b.outcome, a.outcome) // an impossible move shows how the store differs, and silence does not
	}
	return cmp.Or(cmp.Compare(a.weight(), b.weight()), cmp.Compare(b.nearness, a.nearness), cmp.Compare(b.shared, a.shared))
}

// Report returns what make step-N prints about the stories.
func (o Opening) Report() Report {
	if len(o.failures) == 0 {
		text := fmt.Sprintf("✓ %d story tests passed", o.own+o.earlier)
		if o.earlier > 0 {
			text += fmt.Sprintf(" (%d from earlier steps)", o.earlier)
		}
		return Report{Text: text + fmt.Sprintf(". To watch one: make trace-%d\n", o.step)}
	}

	f := o.failures[0]
	text := o.change.String() + "‼ A story test failed: " + f.file + "\n"
	if f.step != o.step {
		text += fmt.Sprintf("  It tests code from step %02d that step %02d uses.\n", f.step, o.step)
	}
	text += "\n" + f.tell()
	if f.weight() != undecided { // that one is not told to its end
		text += o.logs
	}
	text += "\n" + o.explain(f)
	if f.Name == "" {
		text += fmt.Sprintf("rerun: go test %s/stories\n", folder(f.step))
	} else {
		text += fmt.Sprintf("rerun: make trace-%d STORY=%s\n", f.step, f.Name)
	}
	if !o.IsFinal() && len(o.failures) > 1 {
		text += fmt.Sprintf("%d story tests failed in total. make trace-N lists those of step N.\n", len(o.failures))
	}
	if o.IsFinal() {
		text += fmt.Sprintf("\nSkipped the fault scenarios and the Go tests. To run them:\n  go run ./harness step -tests %d\n", o.step)
	}
	return Report{Text: text, Failure: f.summary(), IsFinal: o.IsFinal()}
}

// summary says in a few words what went wrong. It blames the store only if the run proves a bug.
func (f failure) summary() string {
	story, wrong := fmt.Sprintf("story %q", f.Name), f.Events[f.at]
	switch {
	case f.Name == "":
		return "the story tests failed during setup or cleanup"
	case f.outcome == storyrun.Unreadable:
		return story + " has an invalid line"
	case f.isReaders:
		return "your " + story + " failed"
	case f.outcome == storyrun.Waiting:
		return fmt.Sprintf("%s is still waiting in %s", wrong.Client, story)
	case f.outcome == storyrun.Unplayable:
		return story + " could not run to the end"
	case wrong.Stalled:
		return "the store hangs in " + story
	case wrong.Kind == storyrun.Failure:
		return "the store crashes in " + story
	case wrong.Heard == storyrun.NoAnswer:
		return "a node stops in " + story
	}
	return fmt.Sprintf("%s gets a wrong answer in %s", wrong.Client, story)
}

// tell retells a story without its rule. An undecided one ends where it went wrong.
func (f failure) tell() string {
	t := f.Run
	t.About.Rule = ""
	if f.weight() == undecided {
		t.Events = t.Events[:f.at+1]
	}
	return t.Tell()
}

// explain returns what is known about the cause, and where to read on.
func (o Opening) explain(f failure) (text string) {
	for _, e := range storyrun.Only(f.Events[:f.at], storyrun.Stopped) {
		text += storyrun.Part("cause", e.Text)
	}
	switch {
	case f.outcome == storyrun.Unreadable:
		return text
	case f.isReaders:
		text += storyrun.Part("note", "The bug may be in the store or in the story. A saved story expects the answers that its clients got when you saved it. If those were wrong, edit or delete it.")
	case f.weight() == undecided:
		text += storyrun.Part("note", "The story depends on the messages and the timing of our implementation. If yours is correct but different, update the story.")
	}

	sections := o.change.Sections(f.About.Function)
	if f.blamesRule() && !o.change.IsHunt {
		text += storyrun.Part("rule", f.About.Rule)
		if f.About.Read != "" && (f.lacksRule || len(sections) == 0) {
			sections = []string{f.About.Read}
		}
		sections = sections[:min(len(sections), 1)]
	}
	for _, section := range sections {
		text += "read:  " + section + "\n"
	}
	return text
}

// blamesRule reports whether the story's rule is the likely cause. A client that is refused, or a crash,
// can have any cause, so they point to the rule only if its lines have changed.
func (f failure) blamesRule() bool {
	wrong := f.Events[f.at]
	isMisled := wrong.Kind == storyrun.Wrong && !slices.Contains([]string{"error", "unknown", storyrun.NoAnswer}, storyrun.Gist(wrong.Heard))
	return f.About.Rule != "" && (f.lacksRule || f.outcome == storyrun.Harm && isMisled)
}
