package lab_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

func TestAShellWithoutAGroupSaysThatGroupsAreRunning(t *testing.T) {
	state := t.TempDir()
	startGroup := func(name string) *lab.Cluster {
		return startInDir(t, lab.Config{Program: os.Args[0], Nodes: 1, Dir: filepath.Join(state, "zeyrho", "99-"+name)})
	}
	warning := func(dir string) string {
		shell := exec.CommandContext(t.Context(), os.Args[0], "-dir", dir, "-say", `{"id":"ID","synced":1}`)
		shell.Env = append(os.Environ(), "XDG_STATE_HOME="+state, "TMPDIR="+t.TempDir())
		var stderr strings.Builder
		shell.Stderr = &stderr
		out, err := shell.Output()
		require.NoError(t, err, "%s", &stderr)
		require.Empty(t, out, "a script's answers stay as they are")
		return stderr.String()
	}
	const advice = " running, but this shell opens another store. To join, quit with ctrl-D and type: make run-9 GROUP="

	require.Empty(t, warning(""), "no group has ever run")

	a := startGroup("a")
	require.Equal(t, "Group a is"+advice+"b\n", warning(""))
	require.Empty(t, warning(t.TempDir()), "whoever gives -dir has chosen a store")

	b := startGroup("b")
	require.Equal(t, "Groups a and b are"+advice+"a\n", warning(""))

	require.NoError(t, a.Close())
	require.Equal(t, "Group b is"+advice+"a\n", warning(""))

	require.NoError(t, b.Close())
	require.Empty(t, warning(""), "the groups have ended, and only their records are left")
}
