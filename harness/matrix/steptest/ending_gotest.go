package steptest

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/util/slicesx"
)

// This file ends a run in which only Go tests have failed. Such a test may insist on more than a client needs.

// nearestFailure returns the failure to tell. A hang or a race explains the others. A transcript comes
// last, because accepting it would hide what another test has found.
func (t *tester) nearestFailure() gotest.Failure {
	if t.goTestHangs() {
		return t.failures[0]
	}
	changed := t.change.Packages()
	return slices.MinFunc(t.failures, func(a, b gotest.Failure) int {
		return cmp.Or(
			trueFirst(a.IsRace(), b.IsRace()),
			trueFirst(a.Accept() == "", b.Accept() == ""),
			trueFirst(slices.Contains(changed, a.Dir), slices.Contains(changed, b.Dir)),
		)
	})
}

func (t *tester) tellGoTest(f gotest.Failure) {
	section := ""
	switch {
	case t.goTestHangs():
		t.marked(result.Unexpected, "A Go test hangs: %s", t.fileOf(f))
	case f.IsRace():
		t.marked(result.Unexpected, "Step %s is broken: a Go test has found a data race.", t.step)
		t.part("at stake", guarantee.OfRace().Harm, 2)
		section = guarantee.OfRace().Section("", t.step)
	case f.IsTranscript():
		t.marked(result.Unexpected, "A transcript differs: %s", t.fileOf(f))
	default:
		t.marked(result.Unexpected, "A Go test fails: %s", t.fileOf(f))
	}
	t.part("it checks", f.Sentence(), 2)
	t.part("it says", f.Message, 10)
	t.writeLink(f.Dir+".", section)
	if t.flags.Full {
		t.verbatim("again", "FULL=1 "+f.Command())
	} else {
		t.verbatim("again", f.Command())
	}
	if t.goTestHangs() || f.IsRace() {
		return
	}

	fmt.Fprintln(t.out)
	if t.change.WithCommits().HasTest(f.Dir, f.Test) { // it is not our test, so we cannot say what it assumes
		fmt.Fprintln(t.out, noHarm)
	} else {
		t.writeNoHarm()
	}
	if f.Accept() != "" {
		fmt.Fprintln(t.out, "If you meant the difference, accept it, and read git diff:")
		commands := slices.Compact(slicesx.Map(t.failures, gotest.Failure.Accept))
		fmt.Fprintln(t.out, "  "+strings.Join(commands, "\n  "))
	}
}

// fileOf returns the transcript that differs or the file with the test, or else the package's folder.
func (t *tester) fileOf(f gotest.Failure) string {
	if !f.IsTranscript() {
		return gotest.FileOf(t.root, f.Dir, f.Test)
	}
	found, name := f.Dir, "/"+strings.TrimSuffix(f.Subtest, ".txt")
	_ = fs.WalkDir(os.DirFS(t.root), f.Dir, func(file string, entry fs.DirEntry, err error) error { // the folder will do
		if err == nil && !entry.IsDir() && strings.HasSuffix(strings.TrimSuffix(file, ".txt"), name) {
			found = file
			return fs.SkipAll
		}
		return err
	})
	return found
}
