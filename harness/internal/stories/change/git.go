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

// clone runs git in a working copy.
type clone struct {
	ctx  context.Context
	root string
}

// Baseline is the commit of a clone that its working copy is compared with. Both make step-N and make refresh use it.
type Baseline struct {
	clone
	Name   string // the commit, in words
	commit string // "" if git could not tell
}

// openClone fails for a download, even if that lies in some other repository.
func openClone(ctx context.Context, root string) (clone, error) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return clone{}, errors.New("this is not a clone")
	}
	return clone{ctx, root}, nil
}

// settings override those of the user's that change which files git lists.
var settings = []string{"--no-optional-locks", "-c", "diff.autoRefreshIndex=true", "-c", "diff.orderFile=" + os.DevNull}

func (c clone) run(args ...string) (string, error) {
	cmd := exec.CommandContext(c.ctx, "git", slices.Concat(settings, args)...)
	cmd.Dir = c.root
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return string(out), nil
}

// published returns the last commit that the remote's main branch has too. It chooses none if there is
// no remote. The commits alsoOurs count as if that branch had them.
func (c clone) published(alsoOurs ...string) Baseline {
	// A fork's origin has the reader's commits too, so upstream comes first.
	for _, branch := range []string{"upstream/HEAD", "upstream/main", "origin/HEAD", "origin/main"} {
		args := append([]string{"merge-base", "HEAD", "refs/remotes/" + branch}, alsoOurs...)
		if out, err := c.run(args...); err == nil {
			remote, _, _ := strings.Cut(branch, "/")
			return Baseline{clone: c, Name: "git's " + remote, commit: strings.TrimSpace(out)}
		}
	}
	return Baseline{clone: c}
}

// Unpublished returns the files in which a contributor's working copy differs from the remote's main branch, as it was
// when she left it. If nothing differs, as in a fresh clone, it returns those of the last commit.
func Unpublished(ctx context.Context, root string) (b Baseline, files []string, err error) {
	c, err := openClone(ctx, root)
	if err != nil {
		return b, nil, err
	}
	if b = c.published(); b.commit == "" {
		return b, nil, errors.New("there is no origin/main to compare with")
	}
	files, err = b.Changed(".")
	if err == nil && len(files) == 0 {
		b.commit, b.Name = "HEAD~1", "the commit before the last"
		files, err = b.Changed(".")
	}
	return b, files, err
}

// ours returns the last commit that is not the reader's. It chooses none if git cannot tell.
func (c clone) ours() Baseline {
	// What she has pulled through a fork is ours, even if she has not fetched it from upstream.
	pulled, _ := c.run("rev-list", "-1", "--walk-reflogs", "--grep-reflog=^pull.*: Fast-forward", "HEAD") // there may be none
	b := c.published(strings.Fields(pulled)...)
	if b.commit != "" {
		return b
	}
	// Without a remote, a commit that changes only the steps is taken for the reader's.
	out, _ := c.run("rev-list", "-1", "--abbrev-commit", "HEAD", "--", ".", ":!steps") // likewise
	if b.commit = strings.TrimSpace(out); b.commit != "" {
		b.Name = "commit " + b.commit
	}
	return b
}

// exercise reports whether an exercise is open, and whether that is a hunt. Only a hunt's first commit has no parent.
func (c clone) exercise() (isOpen, isHunt bool) {
	branch, _ := c.run("branch", "--show-current") // a git that fails has no exercise
	first, _ := c.run("rev-list", "--max-parents=0", "--basic-regexp", "--grep=^begun: ", "HEAD")
	return strings.HasPrefix(branch, "exercise/"), first != ""
}

// Changed returns the files below paths that differ from b, new ones included.
func (b Baseline) Changed(paths ...string) ([]string, error) {
	if b.commit == "" {
		return nil, errors.New("there is no commit to compare with")
	}
	changed, err := b.run(append([]string{"diff", "--name-only", "--no-renames", "-z", b.commit, "--"}, paths...)...)
	if err != nil {
		return nil, err
	}
	added, err := b.run(append([]string{"ls-files", "--others", "--exclude-standard", "-z", "--"}, paths...)...)
	files := strings.FieldsFunc(changed+added, func(r rune) bool { return r == 0 })
	slices.Sort(files)
	return slices.Compact(files), err
}

// isHead reports whether b is the latest commit.
func (b Baseline) isHead() bool {
	head, err := b.run("rev-parse", "HEAD")
	return err == nil && strings.HasPrefix(head, b.commit) // it may be abbreviated
}

// Text returns a file as b has it, or "" if it has none.
func (b Baseline) Text(file string) string {
	text, _ := b.run("cat-file", "blob", b.commit+":"+file)
	return text
}
