package tool

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// A stray is an edit that is not where the exercise is: a lab's edit that was never undone, or an answer in the wrong file.

// strays returns paragraphs about the strays and the vanished work that may explain a failure, or "". They are only
// advice, so a git that fails has none. Before the first verdict, nobody is expected to have written anything.
func strays(e exercise.Exercise, base string, isFirst bool) string {
	o, err := originOf(e.ID)
	if err != nil || o.begun == "" {
		return ""
	}
	ours, own := oursBefore(base), answerPaths(e, o)
	edited := editedStrays(ours, base, own) // in a hunt, none of the steps: to name some would show where the bug is
	note := committedStrays(ours, base) + edited
	if gone := vanished(e); gone != "" || e.Bug != nil {
		return note + gone
	}

	isWritten := slices.ContainsFunc(own, func(file string) bool { return !isAsIn(o.begun, file) })
	if !isWritten && (edited != "" || !isFirst) {
		note += fmt.Sprintf("\nYour answer belongs in %s, which you haven't changed yet.\n", strings.Join(own, " and "))
	}
	return note
}

// oursBefore returns the latest commit up to base that is not the reader's, or base if git cannot tell.
func oursBefore(base string) string {
	found, err := askClone("ours", base)
	if err != nil {
		return base
	}
	commit, _, _ := strings.Cut(found, " ")
	return commit
}

// committedStrays returns a paragraph about the reader's commits from before the exercise whose edits are still in the steps.
func committedStrays(ours, base string) string {
	files, _ := sh(`git diff-tree -r --name-only --diff-filter=M "$1" "$2" -- "steps/*.go" ":!*_test.go" |
		while read -r file; do
			if git diff-tree -p "$1" "$2" -- "$file" | git apply --reverse --check -C1 2>/dev/null; then echo "$file"; fi
		done`, ours, base)
	if files == "" {
		return ""
	}
	commits, _ := sh(`git log --no-merges --format=%h "$@"`, append([]string{ours + ".." + base, "--"}, lines(files)...)...)
	return fmt.Sprintf("\nBefore you started, you committed a change to %s.\nIf that is an edit from a lab, even a correct answer may fail. To revert it:\n  git revert --no-edit %s\n",
		strings.Join(few(lines(files)), ", "), strings.Join(lines(commits), " "))
}

// editedStrays returns a paragraph about our Go files whose code has changed since base, apart from tests and the paths in own.
func editedStrays(ours, base string, own []string) string {
	files, _ := changedCode(base, ".")
	files = slices.DeleteFunc(files, func(file string) bool {
		isOwn := slices.ContainsFunc(own, func(path string) bool { return strings.HasPrefix(file+"/", path+"/") })
		was, _ := textAt(".", base, file)
		return isOwn || was == "" || isAsIn(ours, file)
	})
	if len(files) == 0 {
		return ""
	}
	return fmt.Sprintf("\nYou have changed code outside this exercise: %s.\nIf that is a mistake or an edit from a lab, copy anything you want to keep, then undo it:\n  git checkout %.12s -- %s\n",
		strings.Join(few(files), ", "), base, strings.Join(files, " "))
}

// isAsIn reports whether a file has the same code as in a commit. Comments and layout do not count.
func isAsIn(commit, file string) bool {
	was, _ := textAt(".", commit, file)
	is, _ := os.ReadFile(file)
	return slices.Equal(words(was), words(string(is)))
}
