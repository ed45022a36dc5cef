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

// failure is a story that has not ended well, and what it has to do with the reader's change.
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

// String returns what make step-N says, in whole lines.
func (o Opening) String() string {
	if len(o.failures) == 0 {
		text := fmt.Sprintf("✓ %d stories ended well", o.own+o.earlier)
		if o.earlier > 0 {
			text += fmt.Sprintf(", %d from earlier steps", o.earlier)
		}
		return text + fmt.Sprintf(". To watch one: make trace-%d\n", o.step)
	}

	f := o.failures[0]
	text := o.change.String() + "‼ " + o.headline(f) + "\n"
	if f.step != o.step {
		text += fmt.Sprintf("  It is a story of step %02d, whose code step %02d uses.\n", f.step, o.step)
	}
	text += "\n" + f.tell()
	if f.weight() != undecided { // that one is not told to its end
		text += o.logs
	}
	text += "\n" + o.explain(f)
	if f.Name == "" {
		text += fmt.Sprintf("again: go test %s/stories\n", folder(f.step))
	} else {
		text += fmt.Sprintf("again: make trace-%d STORY=%s\n", f.step, f.Name)
	}
	if !o.IsFinal() && len(o.failures) > 1 {
		text += fmt.Sprintf("In all, %d stories fail. make trace-N marks those of step N.\n", len(o.failures))
	}
	if o.IsFinal() {
		text += fmt.Sprintf("\nThe scenarios and the Go tests have not run. To go on with them:\n  go run ./harness step -tests %d\n", o.step)
	}
	return text
}

func (o Opening) headline(f failure) string {
	switch {
	case f.outcome == storyrun.Unreadable:
		return "A story cannot be read: " + f.file
	case f.isReaders:
		return "A story of your own fails: " + f.file
	case f.outcome == storyrun.Waiting:
		return fmt.Sprintf("A story leaves %s waiting: %s", f.Events[f.at].Client, f.file)
	case f.outcome == storyrun.Unplayable:
		return "A story could not be played: " + f.file
	}
	return fmt.Sprintf("Step %02d is broken: a story ends in harm.", o.step)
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
		text += storyrun.Part("so", "Either the store is wrong, or the story is. A saved story expects what its clients heard then, so edit or delete it if the store was wrong then.")
	case f.weight() == undecided:
		text += storyrun.Part("so", "The story counts on our messages and their timing. If your design is right, adapt the story to it.")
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
