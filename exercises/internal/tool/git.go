package tool

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"zeyrho/harness/lab/exercise"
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

// withSettings begins every script. It makes git use the settings. With the shell's own "command" in place of env,
// the sh of macOS, bash 3.2, would end the script whenever git fails, even in a condition.
var withSettings = `git() { env git -c ` + strings.Join(settings, " -c ") + ` "$@"; }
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

// cloneScript is the script that says what the reader has changed, here and for the harness.
const cloneScript = "harness/scripts/clone.sh"

// readCloneScript reads it only once, because an exercise that was begun on an earlier release may lack it.
var readCloneScript = sync.OnceValues(func() ([]byte, error) { return os.ReadFile(cloneScript) })

// askClone runs a verb of cloneScript, and returns its output.
func askClone(args ...string) (string, error) {
	script, err := readCloneScript()
	if err != nil {
		return "", err
	}
	return sh(string(script), args...)
}

// remember keeps a note about an exercise; git deletes it along with the branch. Losing a note
// costs a hint at worst. If another terminal has left the exercise, the note is about other code and is dropped.
func remember(e exercise.Exercise, name string, value any) {
	_, _ = sh(`test "$(git branch --show-current)" = "$1"; git config "branch.$1.$2" "$3"`, branches+e.ID, name, fmt.Sprint(value))
}

// recall returns a note, or "" if there is none.
func recall(e exercise.Exercise, name string) string {
	value, _ := sh(`git config "branch.$1.$2"`, branches+e.ID, name)
	return value
}

// checkedOut returns the current branch, or an error if leaving it could lose something.
func checkedOut() (string, error) {
	if _, err := sh(`test ! -e .git || { test -O .git && test -w .git; }`); err != nil {
		return "", errors.New(`exercises modify the source files, but this clone is read-only or belongs to another user.
Make your own copy and work there:  cp -R . ~/zeyrho && chmod -R u+w ~/zeyrho && cd ~/zeyrho`)
	}
	if _, err := sh(`above=$(git rev-parse --show-prefix); test -z "$above"; git rev-parse --verify HEAD`); err != nil {
		return "", fmt.Errorf(`exercises keep your work on git branches, but this folder is not a git repository.
Clone the project instead of downloading it:  git clone URL
Or, if you are offline, create a repository here:  git init -b main --object-format=sha1 && git add -A && git -c user.name=Learner -c user.email=exercise@localhost commit -n --no-gpg-sign -m start
%w`, err)
	}
	// The status 1 means that there is no such ref. With reftable, these refs are not files.
	busy, err := sh(`for ref in MERGE_HEAD CHERRY_PICK_HEAD REVERT_HEAD; do
		git rev-parse --quiet --verify $ref || test $? = 1
	done
	for name in rebase-merge rebase-apply; do
		dir=$(git rev-parse --git-path $name)
		if test -e "$dir"; then echo $name; fi
	done`)
	if err != nil {
		return "", err
	}
	branch, err := sh("git branch --show-current")
	if err != nil {
		return "", fmt.Errorf("%w\nRun make doctor to check whether your git is too old", err)
	}
	if busy != "" || branch == "" {
		status, _ := sh("git status --untracked-files=no")
		err = errors.New("a merge or another git operation is in progress, or HEAD is detached.\nFinish or abort it, or switch to a branch (git switch main), then try again. Git says:\n" + status)
	}
	return branch, err
}

// refuseUncommitted fails if files differ from the last commit. Git takes a file that was only saved
// with other line endings for changed until it is added, which alters nothing else.
func refuseUncommitted() error {
	changes, err := sh(`changed=$(git diff --name-only)
		test -n "$changed" || git add --update
		git status --porcelain --untracked-files=normal`)
	if err != nil || changes == "" {
		return err
	}
	edits, err := sh(`git diff --name-only --diff-filter=a HEAD -- steps`)
	if err != nil {
		return err
	}
	advice := "Commit them, or stash them with git stash -u (git stash pop restores them)."
	if edits != "" { // after a commit, a lab's edit would break the exercise and every later lab
		advice = "If one is an edit from a lab, don't commit it. git stash -u undoes them all (git stash pop restores them)."
	}
	if conflicts, _ := sh(`git diff --name-only --diff-filter=U`); conflicts != "" { // git can neither commit nor stash these
		advice = "UU marks a merge conflict. If git stash pop caused it, undo that with git reset --merge; the stash is kept."
	}
	var listed []string
	for _, line := range lines(changes) {
		listed = append(listed, strings.TrimSpace(line))
	}
	return fmt.Errorf("you have uncommitted changes:\n  %s\n%s Then try again", strings.Join(few(listed), "\n  "), advice)
}

// few shortens a list that would push the advice off the screen.
func few(all []string) []string {
	const most = 8
	if len(all) <= most+1 {
		return all
	}
	return append(slices.Clone(all[:most]), fmt.Sprintf("and %d more", len(all)-most))
}

// putAside saves the work on the current exercise, and returns the branch that it came from.
func putAside(id string) (home string, err error) {
	o, err := originOf(id)
	if err != nil {
		return "", err
	}
	return o.home, save("left: "+id, false)
}

// saveOrRefuse prepares to switch away from a branch: it saves the work on an open exercise, and refuses any other
// uncommitted change. It returns the branch from which exercises start.
func saveOrRefuse(from string) (home string, err error) {
	if id, isOpen := strings.CutPrefix(from, branches); isOpen {
		return putAside(id)
	}
	return from, refuseUncommitted()
}

// enter switches to an exercise's branch, creating it if necessary.
func enter(e exercise.Exercise, from string) (err error) {
	branch, home := branches+e.ID, from
	if from != branch {
		if home, err = saveOrRefuse(from); err != nil {
			return err
		}
	}
	_, missing := sh(`git rev-parse --verify "refs/heads/$1"`, branch)
	switch {
	case missing == nil: // she has begun it here
	case isOnlyPushed(branch):
		author, _ := sh(`git log -1 --format="%an, %as" "refs/remotes/origin/$1"`, branch) // isOnlyPushed has found it
		fmt.Printf("This exercise was started in another clone. Using the work from origin/%s (%s).\n", branch, author)
		fmt.Printf("If that isn't yours, run make leave, and then:  git branch -m %s theirs-%s\n", branch, e.ID)
		_, err = sh(`git branch --no-track "$1" "refs/remotes/origin/$1"`, branch)
	default:
		if err = create(e, branch, home); err == nil && home == from && e.Cell.Scenario != "" {
			_, _ = harness() // build it here, where most of it is already compiled
		}
	}
	if err == nil {
		err = goTo(branch)
	}
	if err == nil && missing == nil {
		fmt.Print(welcomeBack(e))
	}
	if err == nil && isBehindPushed(e.ID) {
		fmt.Printf("There is newer work on origin. To get it:  git pull --no-rebase origin %s\n", branch)
	}
	return err
}

// welcomeBack returns whole lines that say whose code an exercise has, which was begun before and is open again.
func welcomeBack(e exercise.Exercise) string {
	o, err := originOf(e.ID)
	if err != nil || o.begun == "" { // the code may be ours; see refuseReset
		return ""
	}
	if base, err := baseOf(e.ID); err == nil && isExactlyOurs(e, o, base) {
		return "Resuming this exercise. Its code is now identical to our solution.\n" +
			"If a git command overwrote yours, make try explains how to restore it.\n"
	}
	if areExactlyAsIn(o.begun, answerPaths(e, o)) {
		return "Resuming this exercise. It still has the starter code.\n"
	}
	return "Resuming your work on this exercise.\n"
}

// isOnlyPushed reports whether origin has work on an exercise that this clone has never had. A reader who
// has renamed her branch has had it, and wants to start afresh.
func isOnlyPushed(branch string) bool {
	_, no := sh(`first=$(git log -1 --format=%H --grep="^begun: $2$" "refs/remotes/origin/$1" --)
		holders=$(git for-each-ref --contains "${first:-refs/remotes/origin/$1}" refs/heads)
		test -z "$holders"`, branch, strings.TrimPrefix(branch, branches))
	return no == nil
}

// isBehindPushed reports whether origin continues the open exercise with commits that this clone lacks.
func isBehindPushed(id string) bool {
	o, err := originOf(id)
	if err != nil {
		return false
	}
	newer, err := sh(`git merge-base --is-ancestor "$2" "$1"; git rev-list -1 "HEAD..$1"`, "refs/remotes/origin/"+branches+id, o.begun)
	return err == nil && newer != ""
}

// create creates an exercise's branch.
func create(e exercise.Exercise, branch, home string) error {
	commit, err := firstCommit(e, home, e.Write)
	if err == nil {
		_, err = sh(`git branch --no-track "$1" "$2"`, branch, commit)
	}
	return err
}

// firstCommit returns a new commit with which an exercise can begin. write changes home's files in a separate
// working tree, so that nothing of yours is touched, whatever goes wrong.
func firstCommit(e exercise.Exercise, home string, write func(dir string) error) (string, error) {
	dir, err := os.MkdirTemp("", "exercise-")
	if err != nil {
		return "", err
	}
	defer func() { _, _ = sh(`rm -rf "$1"; git worktree prune`, dir) }()
	if _, err = sh(`git worktree add --quiet --detach "$1" "$2"`, dir, home); err == nil {
		err = write(dir)
	}
	if err != nil {
		return "", err
	}
	// A hunt's commit has no parent, so neither git blame nor an editor shows which line is newest.
	return sh(withName+`cd "$1"
		base=$(git rev-parse HEAD)
		if $4; then parent=; else parent="-p $base"; fi
		git add --all
		tree=$(git write-tree)
		git commit-tree $tree $parent -m "begun: $2" -m "from $3 at $base"`,
		dir, e.ID, home, fmt.Sprint(e.Bug != nil))
}

func goTo(branch string) error {
	from, err := sh(`from=$(git branch --show-current); git switch --no-overwrite-ignore "$1" >&2; echo "$from"`, branch)
	if err != nil {
		return fmt.Errorf("%w\nYour work is safe. If that branch no longer exists, pick another with git switch", err)
	}
	fmt.Printf("You are on branch %s.\n", branch)
	if from != branch {
		fmt.Println("If a store or a sandbox is still running, restart it to pick up this branch's code.")
	}
	return nil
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
		fmt.Printf("Saved to the exercise's branch: %s\n", strings.Join(few(lines(files)), ", "))
	}
	return err
}
