package tool

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// exerciseStatus says how far the reader has got with an exercise.
type exerciseStatus struct {
	isBegun bool
	solved  string // the latest commit in which make try passed; "" if there is none
}

// mark returns the sign that the list of exercises shows.
func (s exerciseStatus) mark() string {
	switch {
	case s.solved != "":
		return "✓"
	case s.isBegun:
		return "…"
	}
	return ""
}

// exerciseStatuses returns the status of every exercise, by its number. A folder without git has none.
// It follows both parents of a merge, because an answer may have been solved in another clone and pulled.
func exerciseStatuses() (map[string]exerciseStatus, error) {
	all := map[string]exerciseStatus{}
	commits, err := sh(`test ! -e .git || git log --date-order --format="%H %s" "--branches=$1*"`, branches)
	for _, line := range lines(commits) { // newest first
		commit, title, _ := strings.Cut(line, " ")
		what, id, _ := strings.Cut(title, ": ")
		s := all[id]
		switch what {
		case "begun":
			s.isBegun = true
		case "solved":
			s.solved = cmp.Or(s.solved, commit)
		}
		all[id] = s
	}
	return all, err
}

// An update of the course may bring a test that finds a mistake in an answer that was solved before. That answer
// stays solved for as long as it stays the same, and its author hears about the mistake.

// firstSolved returns the commit in which the present answer was first called solved, and the version of the course
// that it had then. Both are "" if the answer has changed since it was last solved. In the clone, work names the
// learner's latest commit, and course names ours.
func firstSolved(e exercise.Exercise, clone, work, course string) (solved, version string) {
	found, err := sh(`cd "$1"
		changed=$(git rev-list -1 --date-order --no-merges "$3" "^$4" -- "$5/*.go" ":!*_test.go")
		test -n "$changed"
		solved=$({
			git rev-list --date-order --ancestry-path --grep="^solved: $2$" "$changed..$3"
			git rev-list --grep="^solved: $2$" "$changed^!"
		} | tail -1)
		test -n "$solved" && echo "$solved" "$(git merge-base "$solved" "$4")"`, clone, e.ID, work, course, e.Package)
	if n, _ := fmt.Sscan(found, &solved, &version); err != nil || n < 2 || e.Bug != nil {
		return "", ""
	}
	return solved, version
}

// withLaterTestsAsAdvice returns the exercise with more advice: the tests that base has got since the answer in the
// working copy was solved. Both lists of tests come from our history, so it does not help a learner to remove a test.
func withLaterTestsAsAdvice(e exercise.Exercise, base string) exercise.Exercise {
	_, version := firstSolved(e, ".", "HEAD", base)
	edited, err := unlike("HEAD", e.Package)
	if version == "" || edited != nil || err != nil || e.Advice == "." { // the last says that only milestones count
		return e
	}
	earlier := testsAt(version, e.Package)
	for _, name := range testsAt(base, e.Package) {
		if !slices.Contains(earlier, name) {
			e.Advice = strings.TrimSuffix(exercise.Pattern(name)+"|"+e.Advice, "|")
		}
	}
	return e
}

// testsAt returns the names of the tests and examples that a package has in a commit.
func testsAt(commit, dir string) []string {
	found, _ := sh(`git grep -hoE '^func (Test|Example)[[:alnum:]_]*' "$1" -- ":(glob)$2/*_test.go"`, commit, dir) // it fails if there are none
	return lines(strings.ReplaceAll(found, "func ", ""))
}
