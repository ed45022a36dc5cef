package tool

import (
	"cmp"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
	"zeyrho/steps/support/saved"
)

// origin is what the first commit of an exercise says.
type origin struct {
	begun string // that commit; "" if the branch has none
	home  string // the branch that the exercise came from
	start string // where home stood then
}

// originOf returns the origin of the open exercise. If its branch has lost the first commit, only its home is known.
func originOf(id string) (origin, error) {
	o, err := originAt(id, "HEAD")
	if err != nil || o.begun != "" {
		return o, err
	}
	if tip := tipBeforeReset(id); tip != "" {
		o, err = originAt(id, tip)
	}
	return origin{home: o.home, start: o.home}, err
}

// originAt returns the origin of an exercise as the history of a commit has it.
func originAt(id, commit string) (o origin, err error) {
	first, err := sh(`git log -1 --format="%H %b" --grep="^begun: $1$" "$2" --`, id, commit)
	if err != nil {
		return origin{}, err
	}
	if n, _ := fmt.Sscanf(first, "%s from %s at %s", &o.begun, &o.home, &o.start); n < 3 {
		return origin{home: "main", start: "main"}, nil
	}
	return o, nil
}

// baseOf returns the commit to compare an exercise with. That is the commit where it began, or the latest
// that it has since got from its home branch, here or on a remote. (A branch into which the exercise was
// merged has everything in common with it, which tells us nothing.)
func baseOf(id string) (string, error) {
	o, err := originOf(id)
	if err != nil {
		return "", err
	}
	if _, err := sh(`git rev-parse --verify "$1^{commit}"`, o.start); err != nil {
		return "", fmt.Errorf(`git cannot find commit %.12s, from which this exercise was started: %w
If this clone is shallow, or has only one branch, fetch the rest:
  git remote set-branches origin '*'; git fetch --unshallow || git fetch`, o.start, err)
	}
	if o.begun == "" {
		return o.start, nil
	}
	// The status 1 means that there is no common commit, as in a hunt.
	merged, err := sh(`homes=$(git for-each-ref --format="%(objectname)" --no-contains "$1" "refs/heads/$2" "refs/remotes/*/$2")
		git merge-base HEAD "$3" $homes || test $? = 1`, o.begun, o.home, o.start)
	return cmp.Or(merged, o.start), err
}

// textAt returns a file as it is in a commit, or "" if the commit has no such file.
func textAt(clone, commit, file string) (string, error) {
	return sh(`cd "$3"; found=$(git ls-tree "$1" -- "$2"); test -z "$found" || git show "$1:$2"`, commit, file, clone)
}

// changedTests returns the test files in which a test has changed or vanished since base.
func changedTests(e exercise.Exercise, base string) (changed []string, err error) {
	files, err := sh(`git diff --name-only --no-renames --diff-filter=a "$1" -- "$2/*_test.go" "$2/*testdata/*"`, base, cmp.Or(e.Package, workFolder(e)))
	if err != nil {
		return nil, err
	}
	for _, file := range lines(files) {
		was, err := textAt(".", base, file)
		if err != nil {
			return nil, err
		}
		if !keepsTests(file, was) {
			changed = append(changed, file)
		}
	}
	return changed, nil
}

var function = regexp.MustCompile(`(?ms)^func .*?^}`)

// keepsTests reports whether a file still has the tests of its earlier text. New tests are welcome, and
// layout does not count.
func keepsTests(file, was string) bool {
	is, err := saved.ReadFile(file)
	if !strings.HasSuffix(file, ".go") {
		return err == nil && strings.TrimSpace(string(is)) == was
	}
	kept := withoutLayout(string(is))
	gone := func(f string) bool { return !strings.Contains(kept, withoutLayout(f)) }
	return !slices.ContainsFunc(function.FindAllString(was, -1), gone)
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

// workFolder returns the folder in which a reader solves e: steps, unless a hunt's bug is elsewhere.
func workFolder(e exercise.Exercise) string {
	if e.Bug != nil && !strings.HasPrefix(stepOf(e.Bug), "steps") {
		return stepOf(e.Bug)
	}
	return "steps"
}

// unlike returns the packages below folder whose code has changed since base.
func unlike(base, folder string) (packages []string, err error) {
	files, err := changedCode(base, folder)
	for _, file := range files {
		if dir := "./" + path.Dir(file); !slices.Contains(packages, dir) {
			packages = append(packages, dir)
		}
	}
	return packages, err
}

// changedCode returns the Go files below folder whose code has changed since base. Tests and comments do not count.
func changedCode(base, folder string) (changed []string, err error) {
	files, err := askClone("changed", base, folder)
	if err != nil {
		return nil, err
	}
	for file := range strings.SplitSeq(files, "\x00") {
		isEditors := strings.HasPrefix(path.Base(file), ".") // Go ignores it too
		if isEditors || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			continue
		}
		was, err := textAt(".", base, file)
		if err != nil {
			return nil, err
		}
		is, _ := os.ReadFile(file)
		if !slices.Equal(words(was), words(string(is))) {
			changed = append(changed, file)
		}
	}
	return changed, nil
}
