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
	"zeyrho/harness/rig/describe"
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

func (t *tester) tellGoTest(f gotest.Failure) (failure string) {
	section := ""
	switch {
	case t.goTestHangs():
		failure = "a Go test hangs"
		t.marked(result.Unexpected, "A Go test hangs: %s", t.fileOf(f))
	case f.IsRace():
		failure = "data race"
		t.marked(result.Unexpected, "Step %s has a bug: a Go test found a data race.", t.step)
		t.part("impact", guarantee.OfRace().Harm, 2)
		section = guarantee.OfRace().Section("", t.step)
	case f.IsTranscript():
		failure = "the output differs from a recorded transcript"
		t.marked(result.Unexpected, "The output differs from a recorded transcript: %s", t.fileOf(f))
	default:
		failure = describe.Plural(len(t.failures), "Go test") + " failed"
		t.marked(result.Unexpected, "A Go test failed: %s", t.fileOf(f))
	}
	t.part("test", f.Sentence(), 2)
	t.part("output", f.Message, 10)
	t.writeLink(f.Dir+".", section)
	if t.flags.Full {
		t.verbatim("rerun", "FULL=1 "+f.Command())
	} else {
		t.verbatim("rerun", f.Command())
	}
	if t.goTestHangs() || f.IsRace() {
		return failure
	}

	fmt.Fprintln(t.out)
	if t.change.WithCommits().HasTest(f.Dir, f.Test) { // it is not our test, so we cannot say what it assumes
		fmt.Fprintln(t.out, noHarm)
	} else {
		t.writeNoHarm()
	}
	if f.Accept() != "" {
		fmt.Fprintln(t.out, "If the change is intended, update the transcript and review git diff:")
		commands := slices.Compact(slicesx.Map(t.failures, gotest.Failure.Accept))
		fmt.Fprintln(t.out, "  "+strings.Join(commands, "\n  "))
	}
	return failure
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
