package stages

import (
	"net/http"
	"slices"
	"sync/atomic"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// This file puts the fixture around the plot of a test.

// hasFixture reports whether t has draws and an ending.
func (t Test) hasFixture() bool { return kinds[t.Kind].fixture && t.Ending != NoEnding }

// runTest runs a test, in its fixture if it has one.
func runTest(r *rig.Run) {
	a := adapterOf(r)
	if a.test.Kind == Script { // a script has a store of its own; see runScript
		a.test.Run(r)
		return
	}
	a.runInFixture(&runningStore{r: r}, func() { settle(r) }, func(prepare func()) bool {
		prepare()
		a.test.Run(r)
		return true
	})
}

// runInFixture runs a plot between its draws and its ending, if it has them. The plot must call prepare once its
// store is up, and report whether it has come to its end. afterWrites is called after each part of the preparation.
func (a *adapter) runInFixture(store fixture.Store, afterWrites func(), plot func(prepare func()) bool) {
	if !a.test.hasFixture() {
		plot(func() {})
		return
	}
	features := fixture.Features{Sessions: !a.test.Plain, Txns: a.test.mayHaveTxns, Large: !a.AnyRaft, Sharded: a.test.sharded}
	a.fixture = fixture.New(a.run.Run, store, features, a.test.Name)
	prepare := func() {
		if a.test.BeginsEmpty {
			return
		}
		a.fixture.WriteOddData()
		afterWrites()
		if !a.test.NeedsLittleData {
			a.fixture.Draw()
			afterWrites()
		}
	}
	if plot(prepare) && a.plotWentWell() {
		a.fixture.End()
	}
}

// writeOddData repeats the fixture's first writes, at a moment that a plot cares about.
func writeOddData(r *rig.Run) { inFixture(r, (*fixture.Fixture).WriteOddData) }

// draw does what the seed has drawn. A plot that needs little data may call it once that need is over.
func draw(r *rig.Run) { inFixture(r, (*fixture.Fixture).Draw) }

func inFixture(r *rig.Run, do func(*fixture.Fixture)) {
	do(adapterOf(r).fixture)
	settle(r)
}

// settle ends the run if a write of the fixture has failed. Otherwise it waits until a cluster has a leader.
func settle(r *rig.Run) {
	if adapterOf(r).fixture.Failed() {
		r.Abort()
	}
	if c, ok := r.OnlyCluster(); ok {
		c.AwaitLeader()
	}
}

// plotWentWell reports whether the run may go on to its ending. After a violation, that would overwrite
// the files that show the cause.
func (a *adapter) plotWentWell() bool {
	h := a.run.History()
	wasCutShort := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == Absent || e.Kind == history.Trouble })
	return !wasCutShort && a.run.Ctx.Err() == nil && !a.run.PlotFailed()
}

// runningStore is a fixture.Store for the server or the cluster of a run.
type runningStore struct {
	r        *rig.Run
	answered atomic.Pointer[rig.Server] // the node that last gave a definite answer
}

// Ask returns a definite answer. If none comes, it prefers any node's last reply to a 503, which every follower gives.
func (s *runningStore) Ask(q curl.Request) curl.Reply {
	latest := map[*rig.Server]curl.Reply{}
	servers := func() []*rig.Server { return testbed.BeginningWith(s.answered.Load(), s.r.RunningServers()) }
	last := s.r.AskInTurn(q, servers, rig.OpTimeout, s.r.WaitLimit(), func(n *rig.Server, a curl.Reply) bool {
		latest[n] = a
		if a.IsDefinite() {
			s.answered.Store(n)
		}
		return a.IsDefinite()
	})
	if last.IsDefinite() {
		return last
	}
	for _, n := range servers() {
		if a, ok := latest[n]; ok && !a.HasStatus(http.StatusServiceUnavailable) {
			a.Waited = last.Waited
			return a
		}
	}
	return last
}

func (s *runningStore) Restart() {
	how := "all running nodes are killed, and restarted"
	if adapterOf(s.r).cutsPower() {
		how = "the power fails everywhere, and comes back"
	}
	s.r.RecordFault("store", how)
	nodes := s.r.RunningServers()
	for _, n := range nodes {
		n.Kill()
	}
	adapterOf(s.r).startTogether(nodes)
}

func (s *runningStore) FailPower() bool {
	if c, ok := s.r.OnlyCluster(); ok {
		if tap(c) != nil {
			tap(c).SetPolicy(nil)
		}
		for _, link := range c.Links {
			s.r.Must(link.Pass())
		}
	}
	adapterOf(s.r).failPowerFromNowOn()
	s.Restart()
	return true
}
