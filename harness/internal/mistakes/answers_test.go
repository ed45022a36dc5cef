package mistakes

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The answer exists only as a diff, so its unit tests lie next to that.
func TestOurCoordinatorPassesItsUnitTests(t *testing.T) {
	source, err := Load(root, "coordinator")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", Answers))))
	require.NoError(t, source.Write(dir))

	cmd := exec.CommandContext(t.Context(), "go", "test", "-v", "-run", "^TestCoordinator")
	cmd.Dir = dir
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
	require.Contains(t, string(said), "--- PASS")
}
