package lab_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

// nodeStatus is the part of GET /status that shows what a node's flags have done.
type nodeStatus struct {
	Acks, First int
	Snapshot    struct{ Index, Bytes int }
}

func statusOf(t *testing.T, url string) (s nodeStatus) {
	require.NoError(t, json.Unmarshal([]byte(get(t, url+"/status")), &s))
	return s
}

func startNodes(t *testing.T, config lab.Config) *lab.Cluster {
	config.Dir = t.TempDir()
	return startInDir(t, config)
}

func startInDir(t *testing.T, config lab.Config) *lab.Cluster {
	nodes, err := lab.Start(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { nodes.Close() })
	return nodes
}

func TestAcksSaysHowManyDisksAWriteNeeds(t *testing.T) {
	for _, step := range []string{"05-replication", "06-catchup"} {
		program := build(t, step)
		for acks, disks := range map[string]int{"async": 1, "2": 2, "majority": 3, "all": 4} {
			nodes := startNodes(t, lab.Config{Program: program, Nodes: 4, Args: []string{"-acks", acks}})
			require.Equal(t, disks, statusOf(t, nodes.URLs()[0]).Acks, "%s -acks %s", step, acks)
			require.NoError(t, nodes.Close())
		}
	}
}

func TestTheFlagsSayWhenASnapshotIsMadeAndWhatItSpares(t *testing.T) {
	args := []string{"-snapshot-every", "1000", "-keep", "5"}
	url := startNodes(t, lab.Config{Program: build(t, "06-catchup"), Nodes: 1, Args: args}).URLs()[0]
	soon(t, "204", func() string { return send(t, "PUT", url+"/kv/k") })
	require.Zero(t, statusOf(t, url).Snapshot.Index, "one write is less than 1000 bytes of log")

	s := statusOf(t, url)
	for writes := 0; s.Snapshot.Index == 0; writes++ {
		require.Less(t, writes, 1000, "there is still no snapshot")
		require.Contains(t, send(t, "PUT", url+"/kv/k"), "204")
		s = statusOf(t, url)
	}
	require.Positive(t, s.Snapshot.Bytes)
	require.Equal(t, s.Snapshot.Index-5+1, s.First)
}

// Until it has the entry that adds it, only its flag tells a node that it is a learner.
func TestANodeThatJoinsCannotLead(t *testing.T) {
	program := build(t, "06-catchup")
	out, err := exec.Command(program, "-serve", "-new", "-join", "-listen", "127.0.0.1:0", "-dir", t.TempDir()).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "either creates a cluster or joins one")

	config := lab.Config{Program: program, Dir: t.TempDir(), Level: lab.Adds}
	nodes, err := lab.Start(t.Context(), config)
	require.NoError(t, err)
	require.NoError(t, nodes.Close())
	require.NoError(t, os.Mkdir(filepath.Join(config.Dir, "n4"), 0o700)) // added, but the leader was never told
	nodes = startInDir(t, config)
	require.Contains(t, send(t, "POST", nodes.URLs()[3]+"/promote"), "is a learner")
}

func TestTheNodesThatAShellStartsBelongToItsGroup(t *testing.T) {
	groups := filepath.Join(t.TempDir(), "groups")
	require.NoError(t, os.WriteFile(groups, []byte(`[{"name": "solo", "from": "", "at": "http://127.0.0.1:32520"}]`), 0o644))
	shell := exec.Command(build(t, "08-transactions"), "-dir", t.TempDir(), "-group", "solo", "-groups", groups)
	in, err := shell.StdinPipe()
	require.NoError(t, err)
	out, err := shell.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, shell.Start())
	defer shell.Wait()
	defer in.Close()

	fmt.Fprintln(in, "put k v")
	answer, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	require.Contains(t, answer, "ok")
	require.Contains(t, get(t, "http://127.0.0.1:32520/layout"), `"solo"`)
}
