package tool

import (
	"errors"
	"os"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
)

// answer is a solved exercise that is being added to the combined exercise.
type answer struct {
	exercise.Exercise
	dir     string   // the working tree in which the answers are combined
	before  string   // what dir held before this answer, as a git tree
	base    string   // the commit of ours on which the reader solved the exercise
	solved  string   // the commit in which she solved it
	changed []string // the Go files that she changed between those two, apart from tests
}

const earlierRelease = "ours: yours is for an earlier release"

// addAnswer copies the reader's answer from the commit solved into the working tree at dir, and returns whose function
// that tree then has. It never merges: if we or another answer have changed one of its files, our function stays.
func addAnswer(dir string, e exercise.Exercise, solved string) (whose string, err error) {
	if solved == "" {
		return whyUnsolved(e.ID), nil
	}
	a := answer{Exercise: e, dir: dir, solved: solved}
	if a.base, err = a.git("merge-base", "HEAD", solved); err != nil {
		return earlierRelease, nil // the two histories are unrelated
	}
	if a.before, err = a.git("write-tree"); err != nil {
		return "", err
	}
	changed, err := a.git("diff", "--name-only", "--no-renames", a.base, solved, "--", "*.go", ":!*_test.go")
	if err != nil {
		return "", err
	}
	a.changed = lines(changed)

	whose, err = a.add()
	if err != nil || whose == "yours" {
		return whose, err
	}
	return whose, a.resetTo(a.before)
}

// whyUnsolved says why an exercise has no answer to take.
func whyUnsolved(id string) string {
	if _, missing := sh(`git rev-parse --verify "refs/heads/$1"`, branches+id); missing == nil {
		return "ours: you have not solved it yet"
	}
	if isOnlyPushed(branches + id) {
		return "ours: yours is on origin; get it with " + opener(id)
	}
	return "ours: you have not started it"
}

// add puts the answer and its helpers into the working tree. Unless it returns "yours", the caller must undo that.
func (a answer) add() (whose string, err error) {
	own := a.filesWith(nil)
	if a.weHaveChanged(append(own, "exercises/"+a.Dir+"/starter.go")) {
		return earlierRelease, nil
	}
	if len(own) == 0 {
		return "ours: your branch has exactly our code", nil
	}

	helpers, err := a.helperPackages()
	if err != nil {
		return "", err
	}
	files := a.filesWith(helpers)
	if a.weHaveChanged(files) {
		return earlierRelease, nil
	}
	for _, file := range files {
		if a.differs("HEAD", a.before, file) && a.differs(a.before, a.solved, file) {
			return "ours: another of your answers also changes " + file, nil
		}
	}
	if ok, err := a.compilesWith(a.before, helpers); !ok {
		return "ours: yours does not compile with this release and your other answers", err
	}
	return "yours", nil
}

// helperPackages returns the other packages that the reader has changed, and without which her answer does not compile.
// It leaves out the rest: such a change may be an edit from a lab, which breaks the store on purpose.
// It compiles without her other answers, so that their helpers cannot stand in for one of the same name.
func (a answer) helperPackages() ([]string, error) {
	others := a.otherPackages()
	if len(others) == 0 {
		return nil, nil
	}
	if ok, err := a.compilesWith("HEAD", nil); ok || err != nil {
		return nil, err
	}

	needed := others
	for _, other := range others {
		fewer := slices.DeleteFunc(slices.Clone(needed), func(p string) bool { return p == other })
		ok, err := a.compilesWith("HEAD", fewer)
		if err != nil {
			return nil, err
		}
		if ok {
			needed = fewer
		}
	}
	return needed, nil
}

// otherPackages returns the packages that the reader has changed, apart from the exercise's.
func (a answer) otherPackages() (others []string) {
	for _, file := range a.changed {
		if p := path.Dir(file); p != a.Package && !slices.Contains(others, p) {
			others = append(others, p)
		}
	}
	return others
}

// filesWith returns the files that the reader has changed in the exercise's package and in the packages helpers.
func (a answer) filesWith(helpers []string) (files []string) {
	for _, file := range a.changed {
		if p := path.Dir(file); p == a.Package || slices.Contains(helpers, p) {
			files = append(files, file)
		}
	}
	return files
}

// compilesWith fills the working tree with tree, the answer and these helper packages, and reports whether that compiles.
// It also builds the steps' other packages that the reader has changed, because they may call a function that she renamed.
func (a answer) compilesWith(tree string, helpers []string) (bool, error) {
	if err := a.resetTo(tree); err != nil {
		return false, err
	}
	build := []string{"-C", a.dir, "build", "-o", os.DevNull, "./" + a.Package}
	for _, p := range a.otherPackages() {
		if _, missing := os.Stat(path.Join(a.dir, p)); missing == nil && strings.HasPrefix(p, "steps/") {
			build = append(build, "./"+p)
		}
	}
	if _, err := a.git(append([]string{"restore", "--staged", "--worktree", "--source", a.solved, "--"}, a.filesWith(helpers)...)...); err != nil {
		return false, err
	}

	_, err := sh(`go "$@"`, build...)
	if err != nil && errors.Is(buildFailure(err), errMachine) {
		return false, buildFailure(err)
	}
	return err == nil, nil
}

// resetTo makes the working tree equal to a git tree.
func (a answer) resetTo(tree string) error {
	_, err := a.git("read-tree", "--reset", "-u", tree)
	return err
}

// weHaveChanged reports whether the course has changed any of these files since the reader solved the exercise.
func (a answer) weHaveChanged(files []string) bool { return a.differs(a.base, "HEAD", files...) }

// differs reports whether any of these files differs between two commits or trees.
func (a answer) differs(one, other string, files ...string) bool {
	_, differ := a.git(append([]string{"diff-tree", "-r", "--quiet", one, other, "--"}, files...)...)
	return differ != nil
}

// git runs git in the working tree.
func (a answer) git(args ...string) (string, error) {
	return sh(`git "$@"`, append([]string{"-C", a.dir}, args...)...)
}
