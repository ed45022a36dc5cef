package tool

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// git reset --hard main takes the starter and the reader's commits off an exercise's branch, and leaves our answer there.

// refuseReset fails if the open exercise has our code in place of the starter, and says how to go on.
func refuseReset(e exercise.Exercise) error {
	if !isReset(e) {
		return nil
	}
	text := fmt.Sprintf("Branch %s has lost its starter commit, probably through git reset --hard. It now holds our solution, so there is nothing to test.\n", branches+e.ID)
	text += resetAdvice(e)
	text += fmt.Sprintf("To start over:\n  make leave && git branch -m %s old-%s && %s", branches+e.ID, e.ID, opener(e.ID))
	return errors.New(text)
}

// resetAdvice returns whole lines that say how to get the work from before a reset back, or "" if git knows none.
func resetAdvice(e exercise.Exercise) string {
	tip := tipBeforeReset(e.ID)
	if tip == "" {
		return ""
	}
	text := fmt.Sprintf("To get your work back:\n  git reset --keep %.12s", tip)
	saved, _ := sh(`git log -1 --format=%h --grep="^seen on $2" "refs/saved/$1" --`, e.ID, tip) // there may be no copy
	if saved == "" {
		return text + "\nThat restores your commits. Then run make try, which lists any uncommitted changes that we backed up.\n"
	}
	return text + fmt.Sprintf(" && git restore --source=%s -- %s\n", saved, workFolder(e))
}

// maybeOurs returns a paragraph about a right answer that git may have put there, or "". Such an answer still counts,
// because a reader who has typed the same text, or has squashed her commits, leaves the very same clone behind.
// It is only advice, so a git that fails has none.
func maybeOurs(e exercise.Exercise, base string) string {
	o, err := originOf(e.ID)
	if err != nil {
		return ""
	}
	if o.begun == "" {
		return "\nThis branch has lost its starter commit. If you ran git reset --hard, this code is based on our solution.\n" + resetAdvice(e)
	}
	if !isExactlyOurs(e, o, base) {
		return ""
	}
	text := "\nThis code is identical to our solution.\n"
	files := answerPaths(e, o)
	if own := latestOwn(e.ID, o.begun, files); own != "" {
		text += fmt.Sprintf("If a git command overwrote yours, restore it with:\n  git restore --source=%.12s -- %s\n", own, strings.Join(files, " "))
	}
	return text
}

// isExactlyOurs reports whether the files of the answer are ours, comments included. That is never so in a hunt: to
// arrive at our code is to solve it.
func isExactlyOurs(e exercise.Exercise, o origin, base string) bool {
	files := answerPaths(e, o)
	return e.Bug == nil && (areExactlyAsIn(base, files) || areExactlyAsIn(o.home, files))
}

// latestOwn returns the latest commit or saved copy in which files are neither as they are now nor the starter, or "".
func latestOwn(id, begun string, files []string) string {
	own, _ := sh(`id=$1 begun=$2; shift 2
		for tip in $(git for-each-ref --format="%(objectname)" "refs/saved/$id") HEAD; do
			git rev-list --first-parent --timestamp "$begun..$tip" --
		done | sort -s -k 1,1nr | while read -r _ commit; do
			if ! git diff --quiet "$commit" -- "$@" && ! git diff --quiet "$commit" "$begun" -- "$@"; then echo "$commit"; break; fi
		done`, append([]string{id, begun}, files...)...)
	return own
}

// areExactlyAsIn reports whether files have the same text as in a commit, comments included.
func areExactlyAsIn(commit string, files []string) bool {
	_, differ := sh(`git diff --no-ext-diff --quiet "$@"`, append([]string{commit, "--"}, files...)...)
	return differ == nil
}

// isReset reports whether the branch lacks the exercise's first commit and has our answer. A reader who has squashed her
// commits lacks that commit too, but has her own answer. If git fails, the verb that asks will meet the error itself.
func isReset(e exercise.Exercise) bool {
	o, err := originOf(e.ID)
	if err != nil || o.begun != "" {
		return false
	}
	return hasCodeOf(e, o.home) || starterFits(e)
}

// hasCodeOf reports whether the exercise's code is unchanged since the last commit that it shares with the branch home.
func hasCodeOf(e exercise.Exercise, home string) bool {
	shared, err := sh(`git merge-base HEAD $(git for-each-ref --format="%(objectname)" "refs/heads/$1" "refs/remotes/*/$1")`, home)
	if err != nil {
		return false
	}
	edited, err := unlike(shared, cmp.Or(e.Package, workFolder(e)))
	return err == nil && edited == nil
}

// starterFits reports whether all our lines that the starter had replaced are back, whatever else has changed.
func starterFits(e exercise.Exercise) bool {
	o, err := originAt(e.ID, cmp.Or(tipBeforeReset(e.ID), "HEAD"))
	if err != nil || o.begun == "" {
		return false
	}
	_, no := sh(`git diff-tree -p "$1" "$2" | git apply --check -C1`, o.start, o.begun)
	return no == nil
}

// tipBeforeReset returns the latest commit of an exercise's branch that came after its starter, or "" if git knows none.
func tipBeforeReset(id string) string {
	tip, _ := sh(`{
		git rev-list --walk-reflogs "refs/heads/$2" -- || true
		git log --format=%s --grep="^seen on " "refs/saved/$1" -- | cut -d " " -f 3
		echo "refs/remotes/origin/$2"
	} | while read -r commit; do
		if git log -1 --format=%H --grep="^begun: $1$" "$commit" -- | grep -q .; then git rev-parse "$commit"; break; fi
	done`, id, branches+id)
	return tip
}
