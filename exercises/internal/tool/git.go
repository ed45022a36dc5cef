package tool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"zeyrho/harness/exercise"
)

// Branches hold all the state, so git push takes it along. An exercise's branch begins with a
// commit "begun: 4.2", which says where it came from, and ends up with a commit "solved: 4.2".
const branches = "exercise/"

// settings override the parts of your git configuration that change what git prints, or that could
// stop or rewrite a commit. They apply only to the commands that sh runs.
var settings = []string{
	"color.ui=false",
	"color.diff=false",
	"color.grep=false",
	"color.status=false",
	"commit.cleanup=whitespace",
	"core.hooksPath=" + os.DevNull,
	"core.quotePath=false",
	"core.safecrlf=false",
	"diff.autoRefreshIndex=true",
	"diff.orderFile=" + os.DevNull,
	"grep.column=false",
	"grep.lineNumber=false",
	"grep.patternType=basic",
	"i18n.commitEncoding=UTF-8",
	"i18n.logOutputEncoding=UTF-8",
	"log.showSignature=false",
	"status.short=false",
	"user.useConfigOnly=false",
}

// withSettings begins every script. It makes git use the settings.
var withSettings = `git() { command git -c ` + strings.Join(settings, " -c ") + ` "$@"; }
`

// withName begins a script that commits. It gives you a name if git knows none.
const withName = `git var GIT_AUTHOR_IDENT >/dev/null 2>&1 || export GIT_AUTHOR_NAME=Learner
	git var GIT_COMMITTER_IDENT >/dev/null 2>&1 || export GIT_COMMITTER_NAME=Learner
`

// lines returns the lines of a command's output, such as file names, which may contain spaces.
func lines(out string) []string {
	return strings.FieldsFunc(out, func(r rune) bool { return r == '\n' })
}

// sh runs a script that you could type yourself and returns its output.
func sh(script string, args ...string) (string, error) {
	cmd := exec.Command("sh", append([]string{"-ec", withSettings + script, "sh"}, args...)...)
	cmd.Env = append(os.Environ(), "EMAIL=exercise@localhost") // in case git does not know yours
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		err = errors.New(cmp.Or(strings.TrimSpace(said.String()+string(out)), err.Error()))
	}
	return strings.TrimSpace(string(out)), err
}

// remember keeps a note about an exercise; git deletes it along with the branch. Losing a note
// costs a hint at worst.
func remember(e exercise.Exercise, name string, value any) {
	_, _ = sh(`git config "branch.$1.$2" "$3"`, branches+e.ID, name, fmt.Sprint(value))
}

// recall returns a note, or "" if there is none.
func recall(e exercise.Exercise, name string) string {
	value, _ := sh(`git config "branch.$1.$2"`, branches+e.ID, name)
	return value
}

// checkedOut returns the current branch, or an error if leaving it could lose something.
func checkedOut() (string, error) {
	if _, err := sh(`test ! -e .git || { test -O .git && test -w .git; }`); err != nil {
		return "", errors.New(`exercises change the sources, and this clone belongs to another user or is read-only.
Make a copy of your own and work there:  cp -R . ~/zeyrho && chmod -R u+w ~/zeyrho && cd ~/zeyrho`)
	}
	if _, err := sh(`above=$(git rev-parse --show-prefix); test -z "$above"; git rev-parse --verify HEAD`); err != nil {
		return "", fmt.Errorf(`exercises keep your work on git branches, and this folder is not a git repository.
Clone the project instead of downloading it:  git clone URL
Or, without a network, make this folder one:  git init -b main && git add -A && git -c user.name=Learner -c user.email=exercise@localhost commit -n --no-gpg-sign -m start
%w`, err)
	}
	busy, err := sh(`for f in MERGE_HEAD CHERRY_PICK_HEAD REVERT_HEAD rebase-merge rebase-apply; do
		file=$(git rev-parse --git-path $f)
		if test -e "$file"; then echo $f; fi
	done`)
	if err != nil {
		return "", err
	}
	branch, err := sh("git branch --show-current")
	if err != nil {
		return "", err
	}
	if busy != "" || branch == "" {
		status, _ := sh("git status --untracked-files=no")
		err = errors.New("finish what is under way here, or go to a branch (git switch main); then try again. Git says:\n" + status)
	}
	return branch, err
}

// refuseUncommitted fails if files differ from the last commit. Git takes a file that was only saved
// with other line endings for changed until it is added, which alters nothing else.
func refuseUncommitted() error {
	changes, err := sh(`changed=$(git diff --name-only)
		test -n "$changed" || git add --update
		git status --porcelain --untracked-files=all`)
	if err == nil && changes != "" {
		return errors.New("you have uncommitted changes. Commit them, or put them aside with git stash -u (git stash pop brings them back); then begin again:\n" + changes)
	}
	return err
}

// putAside saves the work on the current exercise, and returns the branch that it came from.
func putAside(id string) (home string, err error) {
	o, err := originOf(id)
	if err != nil {
		return "", err
	}
	return o.home, save("left: "+id, false)
}

// enter switches to an exercise's branch, creating it if necessary.
func enter(e exercise.Exercise, from string) (err error) {
	branch, home := branches+e.ID, from
	if other, ok := strings.CutPrefix(from, branches); ok && from != branch {
		home, err = putAside(other)
	} else if !ok {
		err = refuseUncommitted()
	}
	if err != nil {
		return err
	}
	if _, missing := sh(`git rev-parse --verify "refs/heads/$1"`, branch); missing != nil {
		if err = create(e, branch, home); err == nil && home == from {
			_, _ = harness() // build it here, where most of it is already compiled
		}
	} else {
		fmt.Println("You have begun this exercise before: here is your work.")
	}
	if err == nil {
		err = goTo(branch)
	}
	return err
}

// create creates an exercise's branch in a separate working tree, so that nothing of yours is
// touched, whatever goes wrong.
func create(e exercise.Exercise, branch, home string) error {
	dir, err := os.MkdirTemp("", "exercise-")
	if err != nil {
		return err
	}
	defer func() { _, _ = sh(`rm -rf "$1"; git worktree prune`, dir) }()
	if _, err = sh(`git worktree add --quiet --detach "$1" "$2"`, dir, home); err == nil {
		err = e.Write(dir)
	}
	if err != nil {
		return err
	}
	// A hunt's commit has no parent, so neither git blame nor an editor shows which line is newest.
	_, err = sh(withName+`cd "$5"
		base=$(git rev-parse HEAD)
		if $4; then parent=; else parent="-p $base"; fi
		git add --all
		tree=$(git write-tree)
		commit=$(git commit-tree $tree $parent -m "begun: $2" -m "from $3 at $base")
		git branch --no-track "$1" $commit`,
		branch, e.ID, home, fmt.Sprint(e.Bug != nil), dir)
	return err
}

func goTo(branch string) error {
	_, err := sh(`git switch --no-overwrite-ignore "$1"`, branch)
	if err != nil {
		return fmt.Errorf("%w\nNothing is lost. If that branch is gone, pick another with git switch", err)
	}
	fmt.Printf("You are on the branch %s.\n", branch)
	if _, none := sh(`git stash list --format=%gs | grep -Ei "^(wip )?on $1: "`, branch); none == nil {
		fmt.Println("You have put changes aside here: git stash pop brings them back.")
	}
	return nil
}

// progress returns a mark for every exercise that was begun or solved. A folder without git has none.
func progress() (map[string]string, error) {
	marks := map[string]string{}
	titles, err := sh(`test ! -e .git || git log --format=%s "--branches=$1*"`, branches)
	for _, title := range lines(titles) {
		what, id, _ := strings.Cut(title, ": ")
		marks[id] = max(marks[id], map[string]string{"begun": "…", "solved": "✓"}[what])
	}
	return marks, err
}

// save commits all changes, including new files, and lists them. If there are none, it commits only
// if always is set.
func save(title string, always bool) error {
	files, err := sh(withName+`git add --all
		git diff --cached --name-only
		if $2 || ! git diff --cached --quiet; then
			git commit --quiet --allow-empty --no-verify --no-gpg-sign -m "$1"
		fi`, title, fmt.Sprint(always))
	if err == nil && files != "" {
		fmt.Printf("Saved on the exercise's branch: %s\n", strings.ReplaceAll(files, "\n", ", "))
	}
	return err
}
