package mistakes

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// These unit tests check what the judge cannot see. Each folder is named after its answer.
func TestOurAnswersPassTheirUnitTests(t *testing.T) {
	for name, tests := range map[string]string{"reads": "^TestReads", "coordinator": "^TestCoordinator"} {
		t.Run(name, func(t *testing.T) {
			source, err := Load(root, name)
			require.NoError(t, err)
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "answer-tests", name))))
			require.NoError(t, source.Write(dir))

			cmd := exec.CommandContext(t.Context(), "go", "test", "-v", "-run", tests)
			cmd.Dir = dir
			said, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", said)
			require.Contains(t, string(said), "--- PASS")
		})
	}
}

func TestAnAnswerReplacesNoFileOfItsStore(t *testing.T) {
	d, err := Named("reads")
	require.NoError(t, err)
	require.ErrorContains(t, d.apply(Source{"reads.go": "package main\n"}), "solutions/challenges/reads/changes.diff: the store already has a file reads.go")
}
