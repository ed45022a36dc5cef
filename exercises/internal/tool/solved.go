package tool

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/exercise"
)

// An update of the course may bring a test that finds a mistake in work that was solved before. That work
// stays solved, and its author hears about the mistake.

// withLaterTestsAsAdvice returns the exercise with more advice: the tests that the course has got since the work
// was first solved. In the clone, work names the learner's commit, and course names ours. Both lists of tests come from our
// history, so it does not help a learner to remove a test.
func withLaterTestsAsAdvice(e exercise.Exercise, clone, work, course string) exercise.Exercise {
	then, err := sh(`cd "$1"
		solved=$(git log --format=%H --grep="^solved: $2$" "$3" | tail -1)
		test -n "$solved" && git merge-base "$solved" "$4"`, clone, e.ID, work, course)
	if err != nil || e.Bug != nil || e.Advice == "." { // the last says that only milestones count
		return e
	}
	earlier := testsAt(clone, then, e.Package)
	for _, name := range testsAt(clone, course, e.Package) {
		if !slices.Contains(earlier, name) {
			e.Advice = strings.TrimSuffix(exercise.Pattern(name)+"|"+e.Advice, "|")
		}
	}
	return e
}

// testsAt returns the names of the tests and examples that a package has in a commit.
func testsAt(clone, commit, dir string) []string {
	found, _ := sh(`git -C "$1" grep -hoE '^func (Test|Example)[[:alnum:]_]*' "$2" -- ":(glob)$3/*_test.go"`, clone, commit, dir) // it fails if there are none
	return lines(strings.ReplaceAll(found, "func ", ""))
}

// runTestsKeepingTheMark is runTests, except that solved work stays solved if it fails only tests that came later.
func runTestsKeepingTheMark(ctx context.Context, limit time.Duration, e exercise.Exercise, clone string) result {
	now := runTests(ctx, limit, e, clone)
	lenient := withLaterTestsAsAdvice(e, ".build/grade", "FETCH_HEAD", "HEAD")
	if now.passes() || lenient.Advice == e.Advice {
		return now
	}
	kept := runTests(ctx, limit, lenient, clone)
	if !kept.passes() {
		return now
	}
	kept.Latest = now.Verdict
	kept.Note = fmt.Sprintf("It was solved before some of today's tests were added, and fails those (%s):\n%s", now.Verdict, now.Why)
	return kept
}
