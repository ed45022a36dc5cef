package change

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Baseline is the commit of a clone that its working copy is compared with. Both make step-N and make refresh use it.
type Baseline struct {
	ctx    context.Context
	root   string
	Name   string // the commit, in words
	commit string // "" if git could not tell
}

// findBaseline returns the commit that a verb of the script names. It chooses none if git cannot tell.
// It fails for a download, even if that lies in some other repository.
func findBaseline(ctx context.Context, root string, args ...string) (Baseline, error) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return Baseline{}, errors.New("this is not a clone")
	}
	b := Baseline{ctx: ctx, root: root}
	out, _ := b.ask(args...)
	b.commit, b.Name, _ = strings.Cut(strings.TrimSpace(out), " ")
	return b, nil
}

func (b Baseline) git(args ...string) (string, error) { return b.run("git", args...) }

// ask runs a verb of the script that the exercises' tool asks too.
func (b Baseline) ask(args ...string) (string, error) {
	return b.run("sh", append([]string{"harness/scripts/clone.sh"}, args...)...)
}

func (b Baseline) run(program string, args ...string) (string, error) {
	cmd := exec.CommandContext(b.ctx, program, args...)
	cmd.Dir = b.root
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", cmd, err)
	}
	return string(out), nil
}

// Unpublished returns the files in which a contributor's working copy differs from the remote's main branch, as it was
// when she left it. If nothing differs, as in a fresh clone, it returns those of the last commit.
func Unpublished(ctx context.Context, root string) (b Baseline, files []string, err error) {
	if b, err = findBaseline(ctx, root, "published"); err != nil {
		return b, nil, err
	}
	if b.commit == "" {
		return b, nil, errors.New("there is no origin/main to compare with")
	}
	files, err = b.changedFiles(".")
	if err == nil && len(files) == 0 {
		b.commit, b.Name = "HEAD~1", "the commit before the last"
		files, err = b.changedFiles(".")
	}
	return b, files, err
}

// exercise reports whether an exercise is open, and whether that is a hunt. Only a hunt's first commit has no parent.
func (b Baseline) exercise() (isOpen, isHunt bool) {
	id, _ := b.ask("exercise") // a git that fails has no exercise
	first, _ := b.git("rev-list", "--max-parents=0", "--basic-regexp", "--grep=^begun: ", "HEAD")
	return id != "", first != ""
}

// ExerciseNotice returns an empty line and a reminder that an exercise is open, or "" if none is. It also backs up
// the work on that exercise.
func ExerciseNotice(ctx context.Context, root string) string {
	notice, _ := Baseline{ctx: ctx, root: root}.ask("notice", `\n`) // it is only a reminder
	return notice
}

// hasStagedEdit reports whether git add has taken an edit to one of the steps' files.
func (b Baseline) hasStagedEdit() bool {
	files, _ := b.git("diff-index", "--cached", "--name-only", "--diff-filter=a", "HEAD", "--", "steps") // it is only for advice
	return files != ""
}

// changedFiles returns the files below paths that differ from b, new ones included.
func (b Baseline) changedFiles(paths ...string) ([]string, error) {
	if b.commit == "" {
		return nil, errors.New("there is no commit to compare with")
	}
	changed, err := b.ask(append([]string{"changed", b.commit}, paths...)...)
	files := strings.FieldsFunc(changed, func(r rune) bool { return r == 0 })
	slices.Sort(files)
	return slices.Compact(files), err
}

// isHead reports whether b is the latest commit.
func (b Baseline) isHead() bool {
	head, err := b.git("rev-parse", "HEAD")
	return err == nil && strings.TrimSpace(head) == b.commit
}

// textOf returns a file as b has it, or "" if it has none.
func (b Baseline) textOf(file string) string {
	text, _ := b.git("cat-file", "blob", b.commit+":"+file)
	return text
}
