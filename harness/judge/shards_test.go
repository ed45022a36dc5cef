package judge

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/util/testdir"
)

// oneNode is a testbed.Lab with a single node, whose program can be changed between starts.
type oneNode struct {
	t                  *testing.T
	dir, program, addr string
	env                []string
	running            *exec.Cmd
}

type oneNodeLab struct{ node *oneNode }

func (l oneNodeLab) Start(...testbed.Spec) []testbed.Processes {
	l.node.Start()
	return []testbed.Processes{l.node}
}
func (oneNodeLab) Now() int64                { return time.Now().UnixNano() }
func (oneNodeLab) Slack() time.Duration      { return 0 }
func (oneNodeLab) CutsPower() bool           { return false }
func (oneNodeLab) FailPowerFromNowOn()       {}
func (oneNodeLab) Requests() *curl.Log       { return nil }
func (oneNodeLab) RecordUntested(string)     {}
func (oneNodeLab) RecordPairs(int, []string) {}

func (n *oneNode) Addr(int) string              { return n.addr }
func (n *oneNode) Erase(int)                    {}
func (n *oneNode) DelayReplies(time.Duration)   {}
func (n *oneNode) SetLinks(func(int, int) bool) {}
func (n *oneNode) SetEnv(env []string)          { n.env = env }
func (n *oneNode) Tap() *wiretap.Network        { return nil }

func (n *oneNode) Hub([]int, func(int)) (int, bool) { return 1, true }

func (n *oneNode) Start(...int) {
	n.addr = labtest.FreeAddress(n.t)
	_, port, _ := net.SplitHostPort(n.addr)
	n.running = exec.Command(n.program)
	n.running.Env, n.running.Stderr = append([]string{"PORT=" + port, "DIR=" + n.dir}, n.env...), n.t.Output()
	require.NoError(n.t, n.running.Start())
}

func (n *oneNode) Kill(int) {
	n.running.Process.Kill()
	n.running.Wait()
}

func (n *oneNode) DiskUse(int) int64 {
	info, err := os.Stat(filepath.Join(n.dir, "wal"))
	require.NoError(n.t, err)
	return info.Size()
}

func TestTheDataOfStage08OpensAsGroupA(t *testing.T) {
	t.Parallel()
	reopenStage08(t, course.Shards, []string{"GROUP=a"}, func(s *testbed.Script, g *testbed.Group) {
		s.Expect(g, testbed.RawCall("mover", "Step", `{"Do":"freeze","Shard":"s","Move":1}`), http.StatusOK)
		s.Expect(g, testbed.Get("snapshot"), http.StatusMisdirectedRequest)
	})
}

func TestTheDataOfStage08OpensWithOneMemberAndMoreMachines(t *testing.T) {
	t.Parallel()
	absent := httptest.NewServer(http.NotFoundHandler())
	defer absent.Close()
	env := []string{"ID=1", "MEMBERS=1", fmt.Sprintf("PEERS=2=%s,3=%[1]s", absent.Listener.Addr())}
	reopenStage08(t, course.Members, env, func(s *testbed.Script, g *testbed.Group) {
		s.Expect(g, testbed.RawCall("operator", "SetMembers", `{"Members":[1]}`), http.StatusOK)
		s.Expect(g, testbed.RawCall("operator", "SetMembers", `{"Members":[1,2,3]}`), http.StatusBadRequest)
	})
}

// reopenStage08 lets stage 08 write a snapshot and a log, and checks that our answer to a part finds all of it.
func reopenStage08(t *testing.T, name string, env []string, then func(*testbed.Script, *testbed.Group)) {
	node := &oneNode{t: t, dir: t.TempDir(), program: stageProgram(t, 8)}
	s := testbed.New(t.Context(), oneNodeLab{node}, 1)
	defer s.Close()
	g := s.Start(testbed.Spec{Name: "a", Nodes: 1})[0]
	defer node.Kill(1)

	answered := map[*testbed.Request]testbed.Answer{}
	write := func(key string) {
		session := s.Expect(g, testbed.OpenSession(), http.StatusCreated).Session
		q := testbed.PutIf(key, "caf\xe9", 0).Numbered(session, "s", 1)
		answered[&q] = s.Expect(g, q, http.StatusOK)
		s.Expect(g, testbed.Transact(testbed.Txn{Put: map[string]string{key + "1": "1", key + "2": "2"}}), http.StatusOK)
		s.Expect(g, testbed.Delete(key+"2"), http.StatusOK)
		s.Expect(g, testbed.Put(key+"-refused", "1").Numbered("never-opened-"+key, "x", 1), http.StatusGone)
	}
	write("snapshot")
	s.ForceSnapshot(g, "filler")
	write("log")
	last := s.Expect(g, testbed.Put("über", "1"), http.StatusOK).Version
	before := s.Expect(g, testbed.List(""), http.StatusOK).Items
	wal := testdir.Text(t, filepath.Join(node.dir, "wal"))
	require.Contains(t, wal, `"Snapshot"`)
	require.Contains(t, wal, "log-refused", "the refused write must be there to be replayed")

	node.program, node.env = storeProgram(t, name), env
	s.Restart(g)
	assert.Len(t, before, 6)
	assert.Equal(t, before, s.Expect(g, testbed.List(""), http.StatusOK).Items)
	for q, first := range answered {
		assert.Equal(t, first.Version, s.Expect(g, *q, http.StatusOK).Version, q.Text)
	}
	assert.Equal(t, last+1, s.Expect(g, testbed.Put("über", "2"), http.StatusOK).Version)
	then(s, g)
	assert.Nil(t, s.Failure())
}
