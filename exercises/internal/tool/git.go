package tool

import (
	"cmp"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/exercise"
	"zeyrho/steps/01-map/saved"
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
		err = errors.New(strings.TrimSpace(said.String() + string(out)))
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
		if test -e "$(git rev-parse --git-path $f)"; then echo $f; fi
	done`)
	branch, _ := sh("git branch --show-current")
	if busy != "" || branch == "" {
		status, _ := sh("git status --untracked-files=no")
		err = errors.New("finish what is under way here, or go to a branch (git switch main); then try again. Git says:\n" + status)
	}
	return branch, err
}

// uncommitted lists the files that differ from the last commit. Git takes a file that was only saved
// with other line endings for changed until it is added, which alters nothing else.
func uncommitted() string {
	_, _ = sh(`changed=$(git diff --name-only); test -n "$changed" || git add --update`)
	changes, _ := sh("git status --porcelain --untracked-files=all")
	return changes
}

// enter switches to an exercise's branch, creating it if necessary.
func enter(e exercise.Exercise, from string) (err error) {
	branch, home := branches+e.ID, from
	if other, ok := strings.CutPrefix(from, branches); ok && from != branch {
		home, _ = origin(other)
		err = save("left: "+other, false)
	} else if !ok {
		if changes := uncommitted(); changes != "" {
			err = errors.New("you have uncommitted changes. Commit them, or put them aside with git stash -u (git stash pop brings them back); then begin again:\n" + changes)
		}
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

// origin returns the branch that an exercise came from and the commit to compare it with. That is
// the commit where it began, or the latest commit merged from that branch since. (If the exercise
// was merged into the branch, the two have everything in common, which tells us nothing.)
func origin(id string) (home, base string) {
	var begun string
	first, _ := sh(`git log -1 --format="%H %b" --grep="^begun: $1$"`, id)
	if n, _ := fmt.Sscanf(first, "%s from %s at %s", &begun, &home, &base); n < 3 {
		return "main", "main"
	}
	merged, _ := sh(`common=$(git merge-base HEAD "$1"); git merge-base --is-ancestor "$2" $common || echo $common`, home, begun)
	return home, cmp.Or(merged, base)
}

var function = regexp.MustCompile(`(?ms)^func .*?^}`)

// changedTests returns the test files in which a test has changed or vanished since base. New tests
// are welcome, and layout does not count.
func changedTests(e exercise.Exercise, base string) string {
	files, _ := sh(`git diff --name-only --no-renames --diff-filter=a "$1" -- "$2/*_test.go" "$2/*testdata/*"`, base, cmp.Or(e.Package, "steps"))
	return strings.Join(slices.DeleteFunc(lines(files), func(file string) bool {
		was, _ := sh(`git show "$1:$2"`, base, file)
		is, err := saved.ReadFile(file)
		if !strings.HasSuffix(file, ".go") {
			return err == nil && strings.TrimSpace(string(is)) == was
		}
		kept := withoutLayout(string(is))
		gone := func(f string) bool { return !strings.Contains(kept, withoutLayout(f)) }
		return !slices.ContainsFunc(function.FindAllString(was, -1), gone)
	}), " ")
}

// words returns the tokens of Go code, without its comments.
func words(code string) []string { return tokens(code, 0) }

// withoutLayout returns Go code with one token on each line. It keeps comments, because an example's
// comment is its test.
func withoutLayout(code string) string { return strings.Join(tokens(code, scanner.ScanComments), "\n") }

func tokens(code string, mode scanner.Mode) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, mode)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		all = append(all, kind.String()+strings.TrimSpace(text))
	}
	return all
}

// unlike returns the steps' packages whose code has changed since base. Comments do not count.
func unlike(base string) (packages []string) {
	files, _ := sh(`git diff --name-only --no-renames "$1" -- "steps/*.go" ":!*_test.go"; git ls-files --others -- "steps/*.go" ":!*_test.go"`, base)
	for _, file := range lines(files) {
		if strings.HasPrefix(path.Base(file), ".") { // an editor's file, which Go ignores too
			continue
		}
		was, _ := sh(`git show "$1:$2"`, base, file)
		is, _ := os.ReadFile(file)
		if dir := "./" + path.Dir(file); !slices.Contains(packages, dir) && !slices.Equal(words(was), words(string(is))) {
			packages = append(packages, dir)
		}
	}
	return packages
}

// progress returns a mark for every exercise that was begun or solved.
func progress() map[string]string {
	marks := map[string]string{}
	titles, _ := sh(`git log --reverse --format=%s "--branches=$1*" | grep -E "^(begun|solved): "`, branches)
	for title := range strings.Lines(titles) {
		what, id, _ := strings.Cut(strings.TrimSpace(title), ": ")
		marks[id] = max(marks[id], map[string]string{"begun": "…", "solved": "✓"}[what])
	}
	return marks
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
