package cli_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/cli"
	"zeyrho/harness/judge/course/pythonstage"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/testdir"
)

// inEmptyFolder moves the test to an empty folder. It returns the clone, and a download that has it as its bundle.
func inEmptyFolder(t *testing.T) (fs.FS, cli.Download) {
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	files := t.TempDir()
	require.NoError(t, os.Symlink(root, filepath.Join(files, "bundle")))
	t.Chdir(t.TempDir())
	return os.DirFS(root), cli.Download{Files: os.DirFS(files)}
}

func TestNewPythonBeginsWithAnyStage(t *testing.T) {
	clone, download := inEmptyFolder(t)
	for from, next := range map[string]string{"0": "1", "1": "2", "04": "5", "7": "8", "8": "8", "members": "members", "shards": "shards"} {
		folder := "my stores/" + from
		said := printed(t, download, "FROM="+from, "new", "python", "MINE="+folder)
		assert.Contains(t, said, " judge-"+next+" MINE='"+folder+"'\n")
		want, err := pythonstage.Files(clone, from)
		require.NoError(t, err)
		assert.Equal(t, want, testdir.Files(t, folder))
	}
}

func TestNewPythonLeavesAnyPythonStoreAlone(t *testing.T) {
	for _, name := range []string{"store.py", "main.py", "server.py", "start.py"} {
		t.Run(name, func(t *testing.T) {
			_, download := inEmptyFolder(t)
			require.NoError(t, os.WriteFile(name, []byte("mine"), 0o644))
			assert.Equal(t, cmdline.ExitUsage, download.Run([]string{"new", "python"}))
			assert.Equal(t, map[string]string{name: "mine"}, testdir.Files(t, "."))
		})
	}
}

func TestNewWritesNothingIfItRefuses(t *testing.T) {
	_, download := inEmptyFolder(t)
	for _, args := range []string{"", "cobol", "python 4", "python from=4", "python FROM=9", "python FROM=reads", "rust FROM=4"} {
		assert.Equal(t, cmdline.ExitUsage, download.Run(strings.Fields("new MINE=mine "+args)), args)
	}
	assert.Empty(t, testdir.Files(t, "."))
}
