// Package changetest gives a test a small clone to make changes in.
package changetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/util/textfile"
)

// Copy is a reader's working copy.
type Copy struct {
	t   *testing.T
	Dir string
}

// Clone returns a repository whose origin has a module with these files, by their paths.
func Clone(t *testing.T, files map[string]string) Copy {
	t.Helper()
	const script = "harness/scripts/clone.sh"
	course, err := real.Root(".")
	require.NoError(t, err)
	c := Copy{t, t.TempDir()}
	c.Write("go.mod", "module zeyrho\n\ngo 1.27\n")
	c.Write(script, testdir.Text(t, filepath.Join(course, script)))
	for file, text := range files {
		c.Write(file, text)
	}
	c.RecordChecksums()
	c.Git("init", "--quiet", "--template=")
	c.Commit()
	c.Git("update-ref", "refs/remotes/origin/main", "HEAD")
	return c
}

// Write writes a file.
func (c Copy) Write(file, text string) {
	c.t.Helper()
	require.NoError(c.t, textfile.Write(filepath.Join(c.Dir, file), text))
}

// RecordChecksums records the steps' checksums, as make refresh does.
func (c Copy) RecordChecksums() {
	c.t.Helper()
	require.NoError(c.t, os.MkdirAll(filepath.Join(c.Dir, "steps"), 0o755))
	sums, err := change.Checksums(c.Dir)
	require.NoError(c.t, err)
	c.Write(change.ChecksumFile, sums)
}

// Commit commits everything.
func (c Copy) Commit() {
	c.t.Helper()
	c.Git("add", "--all")
	c.Git("-c", "user.name=Pat", "-c", "user.email=pat@example.org", "commit", "--quiet", "--message=Work")
}

// Git runs git without the user's settings, and without the variables that a hook has set.
func (c Copy) Git(args ...string) {
	c.t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Env = c.Dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	require.NoError(c.t, err, "%s", out)
}
