package tool

import (
	"fmt"
	"strings"
)

// stash is an entry of git stash. The zero stash means that there is none.
type stash struct {
	name  string   // such as stash@{1}
	files []string // the files that it holds
}

// stashOn returns the latest stash that was made on a branch. It is only for advice, so a git that fails has none.
func stashOn(branch string) stash {
	// An older git notes only the last part of the branch's name.
	found, _ := sh(`name=$(git stash list --format="%gd %gs" | grep -Ei "^[^ ]* (wip )?on ($1|${1##*/}): " | sed "s/ .*//; q")
		test -n "$name"
		echo "$name"
		git diff-tree -r --name-only "$name^" "$name"
		git ls-tree -r --name-only "$name^3" || true # only git stash -u has new files`, branch)
	name, files, _ := strings.Cut(found, "\n")
	return stash{name, lines(files)}
}

// isOlderThan reports whether s was made before a commit.
func (s stash) isOlderThan(commit string) bool {
	_, no := sh(`test "$(git log -1 --format=%ct "$1")" -lt "$(git log -1 --format=%ct "$2")"`, s.name, commit)
	return no == nil
}

// advice returns a line that says how to get s back, or "".
func (s stash) advice() string {
	if s.name == "" {
		return ""
	}
	command := "git stash pop"
	if s.name != "stash@{0}" { // the latest belongs to another branch
		command += " '" + s.name + "'"
	}
	return fmt.Sprintf("You have stashed changes on this branch. To restore them:  %s\n", command)
}
