package change

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// git asks about the repository at root.
type git struct {
	ctx  context.Context
	root string
}

// settings override those of the user's that change which files git lists.
var settings = []string{"--no-optional-locks", "-c", "diff.autoRefreshIndex=true", "-c", "diff.orderFile=" + os.DevNull}

func (g git) run(args ...string) (string, error) {
	cmd := exec.CommandContext(g.ctx, "git", slices.Concat(settings, args)...)
	cmd.Dir = g.root
	out, err := cmd.Output()
	return string(out), err
}

// ours returns the last commit that is not the reader's, and a name for it. Both are "" if git cannot tell.
func (g git) ours() (commit, name string) {
	if _, err := os.Stat(filepath.Join(g.root, ".git")); err != nil { // a download may lie in some other repository
		return "", ""
	}
	// A fork's origin has the reader's commits too, so upstream comes first. But what she has pulled
	// from there is ours, even if she has not fetched it from upstream.
	pulled, _ := g.run("rev-list", "-1", "--walk-reflogs", "--grep-reflog=^pull.*: Fast-forward", "HEAD") // there may be none
	for _, branch := range []string{"upstream/HEAD", "upstream/main", "origin/HEAD", "origin/main"} {
		args := append([]string{"merge-base", "HEAD", "refs/remotes/" + branch}, strings.Fields(pulled)...)
		if out, err := g.run(args...); err == nil {
			remote, _, _ := strings.Cut(branch, "/")
			return strings.TrimSpace(out), "git's " + remote
		}
	}
	// Without a remote, a commit that changes only the steps is taken for the reader's.
	out, err := g.run("rev-list", "-1", "--abbrev-commit", "HEAD", "--", ".", ":!steps")
	if commit = strings.TrimSpace(out); err != nil || commit == "" {
		return "", ""
	}
	return commit, "commit " + commit
}

// changedSince returns the files of the steps and the harness that differ from a commit, new ones included.
func (g git) changedSince(commit string) ([]string, error) {
	if commit == "" {
		return nil, errors.New("there is no commit to compare with")
	}
	paths := []string{"--", "steps", "harness", "go.mod"}
	changed, err := g.run(append([]string{"diff", "--name-only", "--no-renames", "-z", commit}, paths...)...)
	if err != nil {
		return nil, err
	}
	added, err := g.run(append([]string{"ls-files", "--others", "--exclude-standard", "-z"}, paths...)...)
	files := strings.FieldsFunc(changed+added, func(r rune) bool { return r == 0 })
	slices.Sort(files)
	return slices.Compact(files), err
}

// textAt returns a file as a commit has it, or "" if it has none.
func (g git) textAt(commit, file string) string {
	text, _ := g.run("cat-file", "blob", commit+":"+file)
	return text
}
