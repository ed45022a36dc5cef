package tool

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// A reader who forgets make leave goes on to the next lab, whose git restore steps erases her unfinished answer.
// So every command that sees her work keeps a copy in refs/saved, and this file finds the copy again.

// keepCopy saves the work on the open exercise, if there is one. A failure stops no verb.
func keepCopy() {
	if id, _ := openExercise(); id == "" { // the verb reports the error
		return
	}
	if _, err := askClone("save"); err != nil {
		fmt.Fprintf(os.Stderr, "Git could not back up your work. Copy it yourself before you undo anything.\n%v\n", err)
	}
}

// missingWork returns a paragraph that says how to get back work that was undone or stashed, or "".
// It ends the output of each command that opens an exercise.
func missingWork(e exercise.Exercise) string {
	return cmp.Or(vanished(e), stashOn(branches+e.ID).advice())
}

// vanished returns a paragraph that says how to get back work that has been undone since it was saved, or "".
// It is only advice, so a git that fails has none. A file is offered from a copy or from the stash, whichever is newer.
func vanished(e exercise.Exercise) (note string) {
	losses := lossesOf(e)
	if losses == nil {
		return ""
	}
	aside := stashOn(branches + e.ID)
	isAside := func(file string) bool { return slices.Contains(aside.files, file) }
	if slices.ContainsFunc(losses, func(l loss) bool { return slices.ContainsFunc(l.files, isAside) && aside.isOlderThan(l.saved) }) {
		aside = stash{}
	}

	var pop string
	for _, l := range losses {
		if slices.ContainsFunc(l.files, isAside) {
			pop = "\n" + aside.advice()
		}
		files := slices.DeleteFunc(l.files, isAside)
		if len(files) == 0 {
			continue
		}
		when, _ := sh(`git log -1 --format=%cr "$1"`, l.saved)
		note += fmt.Sprintf("\nYour latest changes to %s are gone, but we backed them up %s. To restore them:\n  git restore --source=%s -- %s\n",
			filepath.Base(files[0]), when, l.saved, strings.Join(files, " "))
	}
	if note != "" {
		note += fmt.Sprintf("If that was an edit from a lab, look for your own work in the earlier backups:  git log -p saved/%s\n", e.ID)
	}
	return pop + note
}

// loss is work that a copy has, and the working tree lacks.
type loss struct {
	saved string // the copy's commit
	files []string
}

// lossesOf returns the work that has been undone or deleted, with each file in the latest copy that has it.
func lossesOf(e exercise.Exercise) (losses []loss) {
	o, err := originOf(e.ID)
	if err != nil || o.begun == "" {
		return nil
	}
	var found []string
	add := func(path, folder string) {
		for _, saved := range copiesOf(e, path) { // in a hunt, the latest may have only a lab's edit
			files := slices.DeleteFunc(goneSince(saved, folder), func(file string) bool { return slices.Contains(found, file) })
			if len(files) > 0 {
				found = append(found, files...)
				losses = append(losses, loss{saved, files})
			}
		}
	}
	for _, path := range answerPaths(e, o) {
		add(path, cmp.Or(e.Package, path))
	}
	for _, file := range deletedNewFiles(e) {
		add(file, file)
	}
	return losses
}

// deletedNewFiles returns the Go files that she has added since she last solved the exercise, and that are gone, as after
// git clean. A file that she has renamed is not gone.
func deletedNewFiles(e exercise.Exercise) (files []string) {
	changes, _ := sh(`solved=$(git log -1 --format=%ct --grep="^solved: $1$")
		git log --reverse --format= --name-status --find-renames --diff-filter=AR ${solved:+--max-age=$((solved + 1))} \
			"HEAD..refs/saved/$1" -- ":(glob)$2/**/[!.]*.go"`, e.ID, workFolder(e))
	for _, change := range lines(changes) {
		names := strings.Split(change, "\t")[1:] // the name, or the old and the new name
		files = slices.DeleteFunc(files, func(file string) bool { return slices.Contains(names, file) })
		files = append(files, names[len(names)-1])
	}
	return slices.DeleteFunc(files, func(file string) bool {
		_, missing := os.Stat(file)
		return missing == nil
	})
}

// answerPaths returns the files that the starter has changed or, for a hunt, the folder in which any file may be the one.
func answerPaths(e exercise.Exercise, o origin) []string {
	if e.Bug != nil {
		return []string{workFolder(e)}
	}
	names, _ := sh(`git diff-tree -r --name-only --no-commit-id "$1"`, o.begun)
	return lines(names)
}

// copiesOf returns the copies that have changes to path, the latest first, if path has none now.
// A copy is outdated once she has committed a change to path, or has begun afresh.
func copiesOf(e exercise.Exercise, path string) []string {
	saved, _ := sh(`changes() { git diff --name-only --no-renames --diff-filter=d "$@"; }
		test -z "$(changes HEAD -- "$2")"
		git log --format="%h %s" --grep="^seen on " "refs/saved/$1" -- | while read -r saved _ _ head; do
			git merge-base --is-ancestor "$head" HEAD || continue
			git diff --quiet "$head" HEAD -- "$2"
			if test -n "$(changes "$head" "$saved" -- "$2")"; then echo "$saved"; fi
		done`, e.ID, path)
	return lines(saved)
}

// goneSince returns the files below folder that have changes in a copy, and none now.
func goneSince(saved, folder string) []string {
	files, _ := sh(`head=$(git log -1 --format=%s "$1" | cut -d " " -f 3)
		git diff --name-only --no-renames --diff-filter=d "$head" "$1" -- "$2" | while read -r file; do
			test -e "$file" || { echo "$file"; continue; }
			if git cat-file -e "$head:$file" && git diff --quiet "$head" -- "$file"; then echo "$file"; fi
		done`, saved, folder)
	return lines(files)
}
