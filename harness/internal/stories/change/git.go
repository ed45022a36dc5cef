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

// Git asks about one clone. Both make step-N and make refresh use it.
type Git struct {
	ctx  context.Context
	root string
}

// OpenGit returns the clone at root. It fails for a download, even if that lies in some other repository.
func OpenGit(ctx context.Context, root string) (Git, error) {
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		return Git{}, errors.New("this is not a clone")
	}
	return Git{ctx, root}, nil
}

// settings override those of the user's that change which files git lists.
var settings = []string{"--no-optional-locks", "-c", "diff.autoRefreshIndex=true", "-c", "diff.orderFile=" + os.DevNull}

func (g Git) run(args ...string) (string, error) {
	cmd := exec.CommandContext(g.ctx, "git", slices.Concat(settings, args)...)
	cmd.Dir = g.root
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return string(out), nil
}

// Published returns the last commit that the remote's main branch has too, and a name for that remote.
// Both are "" if there is no remote. The commits alsoOurs count as if that branch had them.
func (g Git) Published(alsoOurs ...string) (commit, name string) {
	// A fork's origin has the reader's commits too, so upstream comes first.
	for _, branch := range []string{"upstream/HEAD", "upstream/main", "origin/HEAD", "origin/main"} {
		args := append([]string{"merge-base", "HEAD", "refs/remotes/" + branch}, alsoOurs...)
		if out, err := g.run(args...); err == nil {
			remote, _, _ := strings.Cut(branch, "/")
			return strings.TrimSpace(out), "git's " + remote
		}
	}
	return "", ""
}

// ours returns the last commit that is not the reader's, and a name for it. Both are "" if git cannot tell.
func (g Git) ours() (commit, name string) {
	// What she has pulled through a fork is ours, even if she has not fetched it from upstream.
	pulled, _ := g.run("rev-list", "-1", "--walk-reflogs", "--grep-reflog=^pull.*: Fast-forward", "HEAD") // there may be none
	if commit, name = g.Published(strings.Fields(pulled)...); commit != "" {
		return commit, name
	}
	// Without a remote, a commit that changes only the steps is taken for the reader's.
	out, err := g.run("rev-list", "-1", "--abbrev-commit", "HEAD", "--", ".", ":!steps")
	if commit = strings.TrimSpace(out); err != nil || commit == "" {
		return "", ""
	}
	return commit, "commit " + commit
}

// exercise reports whether an exercise is open, and whether that is a hunt. Only a hunt's first commit has no parent.
func (g Git) exercise() (isOpen, isHunt bool) {
	branch, _ := g.run("branch", "--show-current") // a git that fails has no exercise
	first, _ := g.run("rev-list", "--max-parents=0", "--basic-regexp", "--grep=^begun: ", "HEAD")
	return strings.HasPrefix(branch, "exercise/"), first != ""
}

// ChangedSince returns the files below paths that differ from a commit, new ones included.
func (g Git) ChangedSince(commit string, paths ...string) ([]string, error) {
	if commit == "" {
		return nil, errors.New("there is no commit to compare with")
	}
	changed, err := g.run(append([]string{"diff", "--name-only", "--no-renames", "-z", commit, "--"}, paths...)...)
	if err != nil {
		return nil, err
	}
	added, err := g.run(append([]string{"ls-files", "--others", "--exclude-standard", "-z", "--"}, paths...)...)
	files := strings.FieldsFunc(changed+added, func(r rune) bool { return r == 0 })
	slices.Sort(files)
	return slices.Compact(files), err
}

// isHead reports whether a commit, which may be abbreviated, is the latest.
func (g Git) isHead(commit string) bool {
	head, err := g.run("rev-parse", "HEAD")
	return err == nil && strings.HasPrefix(head, commit)
}

// TextAt returns a file as a commit has it, or "" if it has none.
func (g Git) TextAt(commit, file string) string {
	text, _ := g.run("cat-file", "blob", commit+":"+file)
	return text
}
