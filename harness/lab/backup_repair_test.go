package lab_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/steps/05-replication/origin"
)

// These tests follow docs/running.md and docs/upgrading.md, where a backup is damaged or a restored cluster needs repair.

// copyOf returns the configuration for a copy of a cluster's folder.
func copyOf(t *testing.T, config lab.Config) lab.Config {
	original := config.Dir
	config.Dir = t.TempDir()
	replaceDir(t, config.Dir, original)
	return config
}

// restoreByHand types "restore" with the directories of these nodes, and returns what it prints.
func restoreByHand(t *testing.T, config lab.Config, nodes ...string) (string, error) {
	c := exec.CommandContext(t.Context(), config.Program, append([]string{"restore"}, nodes...)...)
	c.Dir = config.Dir
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestAShellRefusesAnIncompleteBackup(t *testing.T) {
	config := lab.Config{Program: "never-started", Dir: t.TempDir()}
	node := filepath.Join(config.Dir, "n1")
	require.NoError(t, os.CopyFS(node, os.DirFS("../../steps/05-replication/origin/testdata/second-history")))
	require.NoError(t, os.Truncate(filepath.Join(node, "00000000000000000001.journal"), 40))

	for range 2 {
		_, err := lab.Start(t.Context(), config)
		require.ErrorIs(t, err, origin.ErrIncomplete)
		require.ErrorContains(t, err, "n1: the file 00000000000000000001.journal has 40 bytes")
	}
	require.NoDirExists(t, filepath.Join(config.Dir, "n2"))
}

func TestTheWholeCopiesOfADamagedBackupAreEnough(t *testing.T) {
	for step, flags := range map[string][]string{"05-replication": nil, "07-failover": patient} {
		t.Run(step, func(t *testing.T) {
			original := lab.Config{Program: build(t, step), Dir: t.TempDir(), Args: flags}
			typeInto(t, original, "put k v")
			backup := copyOf(t, original)
			require.NoError(t, os.Truncate(filepath.Join(backup.Dir, "n3", "00000000000000000001.journal"), 40))

			out, err := restoreByHand(t, backup, "n1", "n2", "n3")
			require.Error(t, err)
			require.Regexp(t, `are whole \(\S+/n1, \S+/n2\)`, out)

			require.NoError(t, os.RemoveAll(filepath.Join(backup.Dir, "n3")))
			out, err = restoreByHand(t, backup, "n1", "n2")
			require.NoError(t, err, out)
			out = typeInto(t, backup, "get k")
			require.Contains(t, out, `"v", version`)
			require.NotContains(t, out, "Restored", "the shell has not restored it")
		})
	}
}

func TestTheBackupOfOneNodeIsRestoredOnlyForThatNode(t *testing.T) {
	original := lab.Config{Program: build(t, "07-failover"), Dir: t.TempDir(), Args: patient}
	typeInto(t, original, "put k v")
	backup := lab.Config{Program: original.Program, Dir: t.TempDir(), Args: patient}
	for _, node := range []string{"n1", "n2", "n3"} {
		replaceDir(t, filepath.Join(backup.Dir, node), filepath.Join(original.Dir, "n1"))
	}
	out, err := restoreByHand(t, backup, "n1", "n2", "n3")
	require.Error(t, err)
	require.Contains(t, out, "are copies of one node's directory (n1's)")

	require.NoError(t, os.RemoveAll(filepath.Join(backup.Dir, "n2")))
	require.NoError(t, os.RemoveAll(filepath.Join(backup.Dir, "n3")))
	out = typeInto(t, backup, "force-new-cluster 1", "get k")
	require.Contains(t, out, `type "force-new-cluster N"`)
	require.Contains(t, out, `"v", version`)
}

func TestAClusterThatReplacedANodeIsRestoredAgainAndAgain(t *testing.T) {
	config := lab.Config{Program: build(t, "07-failover"), Dir: t.TempDir(), Args: patient}
	typeInto(t, config, "put k v", "replace 3")

	for _, byHand := range [][]string{nil, nil, {"n1", "n2", "n3", "n4"}, {"n1", "n2", "n4"}, nil} {
		config = copyOf(t, config)
		if byHand != nil {
			out, err := restoreByHand(t, config, byHand...)
			require.NoError(t, err, out)
		}
		require.Contains(t, typeInto(t, config, "get k"), `"v", version`)
	}
}

func TestADowngradeCanBeCalledOff(t *testing.T) {
	config := lab.Config{Program: build(t, "07-failover"), Dir: t.TempDir(), Args: patient}
	typeInto(t, config, "put k v")
	for _, suffixes := range [][2]string{{"", ".saved"}, {".saved", ""}} {
		for _, node := range []string{"n1", "n2", "n3"} {
			for _, file := range []string{"origin", "stopped"} {
				path := filepath.Join(config.Dir, node, file)
				require.NoError(t, os.Rename(path+suffixes[0], path+suffixes[1]))
			}
		}
	}

	out := typeInto(t, config, "get k")
	require.Contains(t, out, `"v", version`)
	require.NotContains(t, out, "Restored")
}

// Neither the new node's -peers nor the leader's names the other. Only POST /members connects them.
func TestARestoredClusterFillsANodeThatKnowsOnlyItself(t *testing.T) {
	config := lab.Config{Program: build(t, "07-failover"), Level: lab.Elects}
	original := newSite(t, config, []string{"k"})
	original.start()
	original.write("saved")
	original.stop()
	restored := newSite(t, config, original.keys)
	replaceDir(t, restored.dir, original.dir)
	restored.start()

	port := restored.ports[0] + 3
	peer := fmt.Sprint("127.0.0.1:", port+100)
	added := exec.CommandContext(t.Context(), config.Program,
		"-serve", "-id", "4", "-dir", t.TempDir(), "-listen", fmt.Sprint("127.0.0.1:", port), "-peers", "4="+peer)
	require.NoError(t, added.Start())
	t.Cleanup(func() { added.Wait() })

	soon(t, "200 OK", func() string { return restored.ask("POST", "/members", fmt.Sprintf(`{"id": 4, "peer": %q}`, peer)) })
	soon(t, "200 OK saved", func() string { return askAt(t, port, "GET", "/kv/k?read=stale", "") })
}
