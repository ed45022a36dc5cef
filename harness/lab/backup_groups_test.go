package lab_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

// These tests follow steps/08-transactions/shards/restore.md, with three nodes in each group.

const waitsForA = `waits for group \"a\"`

// backedUpGroups returns two groups that are stopped, and a backup in which zoe is "saved". She is "later" now.
func backedUpGroups(t *testing.T) (s *site, backup string) {
	s = newSite(t, lab.Config{Program: build(t, "08-transactions"), Level: lab.Elects}, []string{"alice", "zoe"})
	s.start()
	s.write("saved")
	s.stop()
	backup = t.TempDir()
	replaceDir(t, backup, s.dir)

	s.start()
	s.write("later")
	s.stop()
	return s, backup
}

// startGroup starts only one of the groups a and b.
func (s *site) startGroup(name string, flags ...string) (*lab.Cluster, error) {
	c := s.config
	c.Dir, c.Port, c.Known = filepath.Join(s.dir, name), s.ports[name[0]-'a'], true
	c.Args = append([]string{"-group", name, "-groups", s.writeMap()}, flags...)
	nodes, err := lab.Start(s.t.Context(), c)
	if err == nil {
		s.running = append(s.running, nodes)
	}
	return nodes, err
}

// expectOfB waits until the answer of b's first node to a request contains want.
func (s *site) expectOfB(method, path, want string) {
	s.t.Helper()
	soon(s.t, want, func() string {
		got := askAt(s.t, s.ports[1], method, path, "")
		if strings.Contains(got, want) {
			return want
		}
		return got
	})
}

// awaitUnmarked waits until a node of b has left it to the log to say whether the group must wait.
func (s *site) awaitUnmarked(node string) {
	s.t.Helper()
	soon(s.t, "gone", func() string {
		if _, err := os.Stat(filepath.Join(s.dir, "b", node, "restored")); os.IsNotExist(err) {
			return "gone"
		}
		return node + ` still has the file "restored"`
	})
}

// promoteInB makes the node of b at that offset from its first port the leader.
func (s *site) promoteInB(offset int) {
	s.t.Helper()
	soon(s.t, "200", func() string {
		status, _, _ := strings.Cut(askAt(s.t, s.ports[1]+offset, "POST", "/promote", ""), " ")
		return status
	})
}

func TestARestoredGroupWaitsThroughRestartsAndElections(t *testing.T) {
	s, backup := backedUpGroups(t)
	replaceDir(t, filepath.Join(s.dir, "b"), filepath.Join(backup, "b"))
	_, err := s.startGroup("b", "-election-timeout", "1h") // it stops before it has had a leader
	require.NoError(t, err)
	s.stop()

	_, err = s.startGroup("b")
	require.NoError(t, err)
	s.expectOfB("GET", "/kv/zoe", waitsForA)
	for offset, node := range []string{"n1", "n2", "n3"} {
		s.awaitUnmarked(node)
		s.promoteInB(offset)
		s.expectOfB("PUT", "/kv/zoe", waitsForA)
	}

	_, err = s.startGroup("a")
	require.NoError(t, err)
	s.expectOfB("GET", "/kv/zoe", "200 OK saved")
}

func TestOneCopyAmongOriginalsIsRefusedAndAnEmptyDirectoryDoesNotMakeItsGroupWait(t *testing.T) {
	s, backup := backedUpGroups(t)
	n2 := filepath.Join(s.dir, "b", "n2")
	replaceDir(t, n2, filepath.Join(backup, "b", "n2"))
	_, err := s.startGroup("b")
	require.ErrorContains(t, err, "the directory is a copy")

	require.NoError(t, os.RemoveAll(n2))
	_, err = s.startGroup("b")
	require.NoError(t, err)
	s.promoteInB(1)
	s.expectOfB("GET", "/kv/zoe", "200 OK later")
}

func TestATrialDoesNotLookForAGroupAtTheOriginalsAddress(t *testing.T) {
	original, backup := backedUpGroups(t)
	original.start()
	original.expect("later")

	trial := newSite(t, original.config, original.keys)
	replaceDir(t, trial.dir, backup)
	onlyB := filepath.Join(t.TempDir(), "groups.json")
	require.NoError(t, os.WriteFile(onlyB, fmt.Appendf(nil, `[{"name": "b", "from": "", "at": %q}]`, urlOf(trial.ports[1])), 0o600))
	_, err := trial.startGroup("b", "-groups", onlyB)
	require.NoError(t, err)
	trial.expectOfB("PUT", "/kv/alice", "is not in the map file")
	trial.stop()

	trial.start()
	trial.expect("saved")
	trial.stop()
	_, err = trial.startGroup("b", "-groups", onlyB)
	require.NoError(t, err)
	trial.expectOfB("GET", "/kv/zoe", "200 OK saved")
	trial.expectOfB("PUT", "/kv/alice", `this request is for group \"a\", but it does not answer`)
	original.expect("later")
}

func TestAGroupThatIsForcedToCarryOnWaitsLikeACopy(t *testing.T) {
	s, _ := backedUpGroups(t)
	_, err := s.startGroup("b")
	require.NoError(t, err)
	s.expectOfB("GET", "/kv/zoe", "200 OK later")
	var status struct{ Cluster string }
	require.NoError(t, json.Unmarshal([]byte(get(t, urlOf(s.ports[1])+"/status")), &status))
	s.stop()

	_, err = s.startGroup("b", "-force-new-cluster", "n1:"+status.Cluster)
	require.NoError(t, err)
	s.expectOfB("GET", "/kv/zoe", waitsForA)
}

func TestACopyOfRunningGroupsStartsOnlyByForce(t *testing.T) {
	s, backup := backedUpGroups(t)
	s.start()
	s.expect("later")
	replaceDir(t, backup, s.dir)
	s.stop()
	replaceDir(t, s.dir, backup)

	for range 2 { // a refusal must not turn the copy into an original
		_, err := s.startGroup("b")
		require.ErrorContains(t, err, "not stopped cleanly")
	}
	s.start("-force-copy")
	s.expect("later")
}

func TestARestoredGroupDoesNotStartWithoutItsName(t *testing.T) {
	s, backup := backedUpGroups(t)
	c := s.config
	c.Dir = filepath.Join(backup, "b")
	_, err := lab.Start(t.Context(), c)
	require.ErrorContains(t, err, "start it with -group b")
}
