package rig

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/util/testdir"
)

// setUpOnly is an adapter that sets up groups and starts no process.
type setUpOnly struct {
	Adapter
	control *Control
	groups  []topology.Group
}

func (a setUpOnly) Open() {
	for _, g := range a.groups {
		a.control.AddCluster(g)
	}
}

func (setUpOnly) ExamineSilence()         {}
func (setUpOnly) AfterRun()               {}
func (setUpOnly) EventKind(error) string  { return history.Trouble }
func (setUpOnly) CleanUp([]check.Finding) {}

// unstartedJob returns a job whose run has its clusters and their links, but no process.
func unstartedJob(t *testing.T, groups []topology.Group, run func(*Run)) Job {
	return Job{
		Dir: t.TempDir(), Timeout: time.Minute, Bare: true, Run: run,
		Adapter: func(c *Control) Adapter { return setUpOnly{control: c, groups: groups} },
		Judge:   func(h *history.History) []check.Finding { return Judge(h, nil, "") },
	}
}

var twoGroups = []topology.Group{topology.NewGroup("a", 3), topology.NewGroup("b", 3)}

func TestARunHasAClusterForEachGroup(t *testing.T) {
	for name, c := range map[string]struct {
		groups []topology.Group
		nodes  []string
		only   bool
	}{
		"a server":   {nil, nil, false},
		"a cluster":  {[]topology.Group{topology.NewGroup("", 3)}, []string{"n1", "n2", "n3"}, true},
		"five nodes": {[]topology.Group{topology.NewGroup("", 5)}, []string{"n1", "n2", "n3", "n4", "n5"}, true},
		"two groups": {twoGroups, []string{"a.n1", "a.n2", "a.n3", "b.n1", "b.n2", "b.n3"}, false},
	} {
		var nodes []string
		var only bool
		out := Execute(t.Context(), unstartedJob(t, c.groups, func(r *Run) {
			for _, g := range c.groups {
				for _, n := range r.Group(g.Name).Nodes {
					assert.Same(t, n, n.Cluster.Node(n.ID), name)
					nodes = append(nodes, n.Name)
				}
			}
			_, only = r.OnlyCluster()
		}))
		assert.Empty(t, out.Findings, name)
		assert.Equal(t, c.nodes, nodes, name)
		assert.Equal(t, c.only, only, name)
	}
}

func TestATestForOneGroupEndsARunWithTwo(t *testing.T) {
	out := Execute(t.Context(), unstartedJob(t, twoGroups, func(r *Run) {
		r.Cluster()
		t.Error("the test has gone on")
	}))
	finding := check.All(out.Findings)
	assert.Equal(t, check.Inconclusive, finding.Verdict)
	assert.Contains(t, finding.Reason, "the test needs the group")
}

func TestOnlyMembersAreFollowers(t *testing.T) {
	var followers [2]int
	Execute(t.Context(), unstartedJob(t, []topology.Group{{Nodes: 6, Members: []int{1, 2, 4, 5}}}, func(r *Run) {
		r.Cluster().Leader = 5
		followers[0], followers[1] = r.Cluster().Followers()
	}))
	assert.Equal(t, [2]int{1, 2}, followers)
}

func TestARequestThatTheRunsEndCutsShortBlamesNobody(t *testing.T) {
	for timeout, want := range map[time.Duration]check.Verdict{time.Millisecond: check.Inconclusive, time.Minute: check.Violation} {
		synctest.Test(t, func(t *testing.T) {
			job := unstartedJob(t, nil, func(r *Run) {
				r.Within(time.Second, "", func() bool { return false })
				r.ExpectReply("txn", curl.Reply{Err: errors.New("no answer")}, time.Now(), false, "no answer")
			})
			job.Timeout, job.Simulated = timeout, true
			job.Judge = func(h *history.History) []check.Finding { return Judge(h, []check.Checker{check.Witness("txn")}, "") }
			assert.Equal(t, want, check.All(Execute(t.Context(), job).Findings).Verdict, timeout)
		})
	}
}

// Looking for the cause of a silence takes seconds, which are no part of the wait.
func TestAWaitThatEndsTheRunKeepsItsInterval(t *testing.T) {
	ended := time.Now().Add(-time.Minute)
	out := Execute(t.Context(), unstartedJob(t, nil, func(r *Run) { r.Must(Overdue{ErrNoList, ended.Add(-2 * time.Second), ended}) }))
	late := out.History.Events[slices.IndexFunc(out.History.Events, func(e history.Event) bool { return e.Late })]
	assert.Equal(t, 2.0, late.Value)
	assert.GreaterOrEqual(t, late.Ago, 60.0)
}

func TestARunThatHangsIsInconclusiveAndSaysWhere(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	synctest.Test(t, func(t *testing.T) {
		never := make(chan struct{})
		defer close(never)
		job := unstartedJob(t, nil, func(*Run) { <-never })
		job.Simulated = true
		out := Execute(t.Context(), job)

		finding := check.All(out.Findings)
		assert.Equal(t, check.Inconclusive, finding.Verdict)
		files, _ := filepath.Glob(filepath.Join(temp, "zeyrho-hung-*"))
		require.Len(t, files, 1)
		assert.Contains(t, finding.Reason, files[0])
		assert.Contains(t, testdir.Text(t, files[0]), "rig.(*Run).execute")
	})
}

func TestAPlotIsJudgedOnceAndThenTheWholeRun(t *testing.T) {
	job := unstartedJob(t, nil, func(r *Run) {
		assert.False(t, (&Control{r}).PlotFailed())
		r.Expect("ending", false, "a key is lost")
		assert.False(t, (&Control{r}).PlotFailed())
	})
	job.Judge = func(h *history.History) []check.Finding { return check.Judge(h, check.Witness("ending")) }
	assert.Equal(t, check.Violation, check.All(Execute(t.Context(), job).Findings).Verdict)
}
