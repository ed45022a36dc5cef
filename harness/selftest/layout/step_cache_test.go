package layout_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
	"zeyrho/harness/util/textfile"
)

// The copy has no git, and the edit is as old as the other files. So only its text shows that it is a reader's.
func TestAPassIsNotReusedIfAReadersCodeDependsOnAFile(t *testing.T) {
	course, flag := t.TempDir(), filepath.Join(t.TempDir(), "skip-sync")
	for _, dir := range []string{"steps", "harness"} {
		require.NoError(t, os.CopyFS(filepath.Join(course, dir), os.DirFS(filepath.Join(root, dir))))
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		require.NoError(t, textfile.Write(filepath.Join(course, name), testdir.Text(t, filepath.Join(root, name))))
	}
	journal := filepath.Join(course, "steps/04-journal/journal")
	ours := testdir.Text(t, filepath.Join(journal, "journal.go"))
	require.Contains(t, ours, "j.tail.Sync()")
	require.NoError(t, textfile.Write(filepath.Join(journal, "journal.go"), strings.ReplaceAll(ours, "j.tail.Sync()", "maybe(j.tail.Sync)")))
	require.NoError(t, textfile.Write(filepath.Join(journal, "maybe.go"), `package journal

import "os"

var _, noFlag = os.Stat("`+flag+`")

func maybe(sync func() error) error {
	if noFlag == nil {
		return nil
	}
	return sync()
}
`))

	// The tester is the part of make step-4 that runs the scenarios. The story tests would find this bug first.
	const tester = `unset NOCACHE CI STRICT FULL; go build -o tester ./harness/matrix/cmd/step && echo {} | ./tester 04`
	said, status := runIn(t, course, "sh", "-c", tester)
	require.Zero(t, status, said)

	require.NoError(t, textfile.Write(flag, ""))
	said, status = runIn(t, course, "sh", "-c", tester)
	assert.NotZero(t, status, said)
	assert.Contains(t, said, "\nFAIL step 04")
	assert.NotContains(t, said, "Cached")
}
