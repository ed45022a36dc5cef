package stages

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/program/hang"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/real"
)

// This file starts and ends the servers of a run, by way of package program, and records what happens to them.

// serverState is what the adapter keeps for a rig.Server.
type serverState struct {
	program.Node
	cameUp    bool   // it has started at least once in its directory
	lastProbe string // its last answer when it was asked whether it leads
}

func stateOf(s *rig.Server) *serverState {
	if s.Attached == nil {
		state := &serverState{Name: s.Name, ID: s.ID}
		if s.Cluster != nil {
			state.IsIsolated = func() bool { return isIsolated(s.Cluster, s.ID) }
		}
		s.Attached = state
	}
	return s.Attached.(*serverState)
}

// isIsolated reports whether node i can exchange messages with no other running node.
func isIsolated(c *rig.Cluster, i int) bool {
	return !slices.ContainsFunc(c.LinksFrom(i), func(there rig.NodeLink) bool {
		other, back := c.Node(there.To).Process, rig.NodeLink{From: there.To, To: i}
		return other != nil && !other.Ended() && !c.Links[there].Blocked() && !c.Links[back].Blocked()
	})
}

// startTogether starts nodes side by side, unless the store cannot bear that.
func (a *adapter) startTogether(nodes []*rig.Server) {
	if a.isDisabled(cause.ConcurrentStarts) {
		for _, n := range nodes {
			n.Start()
		}
		return
	}
	for _, n := range nodes {
		n.Launch()
	}
	for _, n := range nodes {
		n.AwaitReady()
	}
}

func (a *adapter) ServerSpec(s *rig.Server) real.Spec {
	n := &stateOf(s).Node
	n.Dir = s.Dir
	if stateOf(s).cameUp {
		a.run.Rec.Event(history.Event{Kind: cause.Restart, Node: s.Name, Text: "is started on its existing data"})
		a.noteSnapshot(cause.SnapshotAtStart, s.Name, s.Dir)
	}
	spec, err := a.program.Spec(a.run.Ctx, n)
	a.run.Must(err)
	s.Addr, s.PeerAddr = n.Addr, n.PeerAddr
	spec.Prints = func(line string) { a.run.RecordPrint(a.run.Rec.Now(), s.Name, line) }
	if a.watchesSyncs() {
		spec.PowerDir = s.Dir
		if !a.cutsPower() {
			spec.Env = append(spec.Env, power.StaysOnVariable+"=1")
		}
	}

	if c := s.Cluster; c != nil {
		if tap(c) != nil && s.Process != nil {
			tap(c).RecordRestart(s.ID, false)
		}
		a.run.RouteLinksTo(c, s.ID, s.PeerAddr) // do this at once, because a node may want a quorum before it listens on PORT
	}
	a.recordLifecycle(s, history.Start, "is started")
	return spec
}

// watchesSyncs reports whether the run keeps track of what a power failure would leave.
func (a *adapter) watchesSyncs() bool {
	if !a.test.needsPower() {
		return false
	}
	best, _ := syncVisibility(a.run.Run)
	return best == syncprobe.Power
}

// needsPower reports whether the power is to fail in t, if only at its end.
func (t Test) needsPower() bool { return t.Power || t.Ending == PowerFailure && t.hasFixture() }

// cutsPower reports whether the next end of a server is a power failure.
func (a *adapter) cutsPower() bool { return (a.test.Power || a.powerFails) && a.watchesSyncs() }

// failPowerFromNowOn makes every later kill a power failure.
func (a *adapter) failPowerFromNowOn() {
	a.powerFails = true
	for _, p := range a.run.Processes() {
		if p.Power != nil && !p.Ended() {
			p.Power.EndWith(power.WritesLost)
		}
	}
}

// recordLifecycle records that a node of a cluster starts or ends, so that its silence is understood.
func (a *adapter) recordLifecycle(s *rig.Server, kind, text string) {
	if a.test.Topology != nil {
		a.run.Rec.Event(history.Event{Kind: kind, Node: s.Name, Text: text})
	}
}

var errStoreGone = errors.New("the store is gone")

// AwaitReady ends the run if the store exits first, or never listens. Most often it cannot read its own files.
func (a *adapter) AwaitReady(s *rig.Server) {
	state := stateOf(s)
	took, err := a.program.Await(a.run.Ctx, &state.Node, s.Process)
	a.run.ExitIfAborted()
	if errors.Is(err, program.ErrNotOurs) {
		a.run.Must(err)
	} else if err != nil {
		a.reportFailedStart(s, err)
	}
	state.cameUp, s.PeerAddr = true, state.PeerAddr
	a.hangs.started.Store(s.Name, startedServer{*s, s.Process.Power})

	if took == 0 && len(state.Peers) == 0 { // it was compiled, so time a second start
		s.Kill()
		s.Launch()
		a.AwaitReady(s)
		return
	}
	if took > 0 {
		a.run.Rec.Sample(s.Name, cases.StartSample, took.Seconds())
	}
	go func(p *real.Process) { // do not keep waiting for a store that has exited
		if _, err := p.Wait(a.run.Ctx); err == nil && a.UnexpectedExit(p) != "" {
			a.run.GiveUp(errStoreGone)
		}
	}(s.Process)
}

// reportFailedStart ends the run because the store has not come up.
func (a *adapter) reportFailedStart(s *rig.Server, why error) {
	s.Process.MayEnd = true // the exit is reported here, not a second time
	e := history.Event{Kind: history.Crash, Node: s.Name, Code: cause.NotStarted, Text: "did not start"}
	waited, gaveUp := stateOf(s).Waited(), time.Now()
	node := hang.Node{Name: s.Name, Process: s.Process}
	if stateOf(s).cameUp {
		e.Code, e.Text = cause.NotRestarted, "did not start again"
		node.Background = "It had been running before, and did not start again on its existing data."
	}
	a.reportHang(examineStart(node, why), func() {})
	if hasHung(a.run.Run) {
		runtime.Goexit()
	}

	e.Text += ": " + why.Error() + lastWords(s.Process)
	if !s.Process.Ended() { // it may yet start
		e.Late, e.Value, e.Ago = true, waited.Seconds(), time.Since(gaveUp).Seconds()
	}
	a.run.Rec.Event(e)
	a.run.GiveUp(errStoreGone)
	runtime.Goexit()
}

func (a *adapter) AfterKill(s *rig.Server, wasRunning bool) {
	if s.Process.Power != nil {
		a.noteLosses(s)
	}
	if wasRunning {
		a.recordLifecycle(s, history.Exit, "is killed")
	}
}

// noteLosses records what a power failure has done to the files of s.
func (a *adapter) noteLosses(s *rig.Server) {
	notes, err := s.Process.Power.Notes(s.Name)
	if err != nil {
		a.run.Fail(fmt.Errorf("the harness could not cut the power of %s: %w", s.Name, err))
	}
	if s.Process.Power.MissesWrites() {
		a.run.Note(s.Name, "it has opened a file with O_SYNC or O_DSYNC: this time every file keeps its contents, and from now on its writes are watched")
	}
	for _, note := range notes {
		a.run.Rec.Event(note)
	}
	s.Process.Power = nil
}
