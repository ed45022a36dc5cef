package house_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/judge/challenge"
)

const answersDir = "harness/internal/mistakes"

// runIn runs a command in dir, and returns what it prints and its exit status.
func runIn(t *testing.T, dir string, command ...string) (said string, status int) {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	return string(out), cmd.ProcessState.ExitCode()
}

func handout(t *testing.T, args ...string) (said string, status int) {
	t.Helper()
	return runIn(t, root, append([]string{"sh", "harness/scripts/handout.sh"}, args...)...)
}

// telltaleLines returns the long lines of a challenge's answer that the stages do not print anyway.
func telltaleLines(t *testing.T, name string) (lines []string) {
	answer, err := os.ReadFile(filepath.Join(root, answersDir, "testdata", name+".go"))
	require.NoError(t, err)
	printed, status := runIn(t, root, "git", "grep", "-h", "", "--", "solutions/from-scratch")
	require.Zero(t, status)
	for line := range strings.Lines(string(answer)) {
		if line = strings.TrimSpace(line); len(line) >= 40 && !strings.Contains(printed, line) {
			lines = append(lines, line)
		}
	}
	require.NotEmpty(t, lines)
	return lines
}

func TestTheHandoutLacksTheAnswersAndNeedsNothingThatItLacks(t *testing.T) {
	repository(t)
	dir := filepath.Join(t.TempDir(), "my class")
	said, status := handout(t, dir)
	require.Zero(t, status, said)

	assert.NoDirExists(t, filepath.Join(dir, answersDir))
	for _, name := range challenge.Names() {
		found, status := runIn(t, dir, "git", "grep", "-F", "-e", strings.Join(telltaleLines(t, name), "\n"))
		assert.Equal(t, 1, status, "the copy quotes the answer to %s:\n%s", name, found)
	}
	found, status := runIn(t, dir, "git", "grep", "](.*"+answersDir, "--", "*.md")
	assert.Equal(t, 1, status, "a page links to the answers:\n%s", found)

	said, _ = runIn(t, dir, "sh", "-c", "git rev-list --all --count; git status --short --branch --ignored")
	assert.Equal(t, "1\n## main\n", said, "exercises need a branch, and a longer history would hold the answers")

	said, status = runIn(t, dir, "go", "list", "-buildvcs=false", "-deps", "-test", "-f", "", "./...")
	assert.Zero(t, status, said)
}

func TestTheHandoutOverwritesNothing(t *testing.T) {
	repository(t)
	dir := t.TempDir()
	file := filepath.Join(dir, ".marks")
	require.NoError(t, os.WriteFile(file, nil, 0o644))
	for folder, reason := range map[string]string{dir: "is not empty", file: "is not a folder", "docs/handout": "is inside"} {
		said, status := handout(t, folder)
		assert.Equal(t, 1, status, folder)
		assert.Contains(t, said, reason)
	}
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	assert.Len(t, left, 1)
}

func TestTheHandoutExplainsItself(t *testing.T) {
	for args, want := range map[string]int{"-h": 0, "": 2, "-x": 2, "a b": 2} {
		said, status := handout(t, strings.Fields(args)...)
		assert.Equal(t, want, status, args)
		assert.Contains(t, said, "usage:")
	}
}
