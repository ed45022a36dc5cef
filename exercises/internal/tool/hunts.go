package tool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/exercise"
	"zeyrho/harness/zoo"
)

// offer is a hunt that the list recommends.
type offer struct {
	id         string
	difficulty string
	symptom    string // what the run shows, never the cause
}

// How hard a hunt is.
const (
	easy   = "easy"   // the run all but names the function
	medium = "medium" // the run names the promise, and you must find who keeps it
	hard   = "hard"   // cause and symptom are far apart
)

// offered is a few hunts from every step. Each breaks a promise that its chapter is about.
var offered = []offer{
	{"hunt-1.17", easy, "A page is too large"},
	{"hunt-1.16", easy, "A version comes twice"},
	{"hunt-2.19", medium, "Four goroutines wait for ever"},
	{"hunt-3.16", medium, "A retry settles nothing"},
	{"hunt-3.21", medium, "A write that failed can be read"},
	{"hunt-4.23", easy, "The power takes what was acknowledged"},
	{"hunt-4.19", medium, "The store does not survive a crash"},
	{"hunt-4.24", hard, "Synced, and gone all the same"},
	{"hunt-5.33", easy, "Committed on too few disks"},
	{"hunt-5.27", medium, "A follower loses entries"},
	{"hunt-6.23", medium, "A node restarts in a different state"},
	{"hunt-6.16", hard, "A node does not come back"},
	{"hunt-7.14", easy, "A new leader lacks a write"},
	{"hunt-7.20", hard, "A leader answers from the past"},
	{"hunt-8.12", medium, "A write succeeds on an old version"},
	{"hunt-8.40", hard, "An update is lost between two groups"},
}

func isOffered(id string) bool {
	return slices.ContainsFunc(offered, func(o offer) bool { return o.id == id })
}

// title returns what the list calls an exercise. For a hunt on offer, that is its symptom.
func title(e exercise.Exercise) string {
	for _, o := range offered {
		if o.id == e.ID {
			return o.symptom
		}
	}
	return e.Title
}

// hunts returns the hunts' numbers and nothing else: a title would give the answer away.
func hunts() (ranges string) {
	all, _ := exercise.All(".")
	ids := fmt.Sprint(all)
	for i := range 1000 {
		is := func(i int) bool { return strings.Contains(ids, fmt.Sprintf("{hunt-%d.%d ", i/100, i%100)) }
		if is(i) && !is(i-1) {
			ranges += fmt.Sprintf("  %d.%d", i/100, i%100)
		} else if is(i) && !is(i+1) {
			ranges += fmt.Sprintf("–%d", i%100)
		}
	}
	return ranges
}

// tryHunt judges a repair by the hunt's run, and by the tests of the packages that differ from base.
func tryHunt(e exercise.Exercise, base string) error {
	theirs, err := unlike(base, workFolder(e))
	if err != nil {
		return err
	}
	if theirs == nil {
		return nil // nothing is left of the bug
	}

	fmt.Printf("%s %s. The bug is in %s.\n", e.ID, title(e), stepOf(e.Bug))
	var run strings.Builder
	err = play(&run, e.Cell)
	if _, harmed := errors.AsType[*exec.ExitError](err); harmed {
		return tellHarm(e, run.String(), err)
	}
	fmt.Print(run.String())
	if err != nil {
		return err
	}
	if show(os.Stdout, "go", append([]string{"test", "-vet=off"}, theirs...)...) != nil { // a repair that breaks something else is not a repair
		return errors.New("not yet: that run is as it should be, but a test fails\nAgain:  go test " + strings.Join(theirs, " "))
	}
	return nil
}

// tellHarm shows why the harness has refused a hunt: a story if one fails, and otherwise the harness's run.
// A hunt with a page gets both, because the page is about the run.
func tellHarm(e exercise.Exercise, run string, verdict error) error {
	story, err := e.Harm(context.Background(), ".")
	remember(e, "story", story != "")
	if story != "" {
		fmt.Print("\n", story)
	}
	if story == "" || e.Dir != "" {
		fmt.Print(run)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		return verdict
	}
	return errors.New("\nnot yet: the harness finds this bug too\nIts longer run:  go run ./harness " + strings.Join(runOf(e.Cell), " "))
}

// stepOf returns the folder of the step whose code has the bug. That may be an earlier step than the one that fails.
func stepOf(b *zoo.Bug) string {
	parent, name := path.Split(b.Edits[0].In)
	if parent != "" {
		folders := strings.Split(b.Edits[0].In, "/")
		step, _, _ := strings.Cut(folders[1], ".")
		return folders[0] + "/" + step
	}
	pkg, _, _ := strings.Cut(name, ".")
	found, _ := filepath.Glob("steps/*/" + pkg) // the pattern is valid
	if len(found) != 1 {
		return "steps"
	}
	return path.Dir(found[0])
}

// storyHint is the first hint of a hunt that has told a story.
const storyHint = `Read the story that make try tells, up to its ✗. Which earlier move should have prevented that answer?
Find the code that handles that move.`

// lesson returns what a solved hunt has taught, in whole lines.
func lesson(e exercise.Exercise) string {
	rule, _ := os.ReadFile(filepath.Join(".build", "withheld", e.ID)) // see Exercise.Harm
	text := fmt.Sprintf("\nThe bug was this: %s\n", e.Bug.Title)
	if len(rule) > 0 {
		return fmt.Sprintf("%s\nIts story was about this rule.\n%s", text, rule)
	}
	inside := "docs/inside/" + path.Base(stepOf(e.Bug)) + ".md"
	if _, missing := os.Stat(inside); missing == nil {
		text += "read:  " + inside + "\n"
	}
	return text
}
