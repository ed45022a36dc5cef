package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/program/hang"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// This file decides when package hang examines the nodes of a run, and with which requests.

var errStoreHangs = errors.New("the store hangs")

// hangWatch is what a run keeps for that. It is safe for concurrent use.
type hangWatch struct {
	started  sync.Map // the latest startedServer of each name
	examined sync.Once
	reported sync.Once
}

// startedServer is a copy of a server that has just started. Unlike the original, it does not change while faults go on.
type startedServer struct {
	rig.Server
	power *real.Power
}

// servers returns the servers that have come up, by name.
func (w *hangWatch) servers() (all []startedServer) {
	for _, s := range w.started.Range {
		all = append(all, s.(startedServer))
	}
	slices.SortFunc(all, func(a, b startedServer) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// canRun reports whether s is free of the faults that silence a node.
func (s startedServer) canRun() bool {
	return !s.Process.Asked() && !s.Process.Halted() && (s.power == nil || !s.power.Stalled())
}

// hasQuorum reports whether s can reach most of the nodes in its group that have ever come up.
func (s startedServer) hasQuorum(all []startedServer) bool {
	isOpen := func(from, to int) bool {
		link := s.Cluster.Links[rig.NodeLink{From: from, To: to}]
		return link != nil && !link.Blocked()
	}
	nodes, reached := 1, 1
	for _, other := range all {
		if s.Cluster != nil && other.Cluster == s.Cluster && other.ID != s.ID {
			nodes++
			if other.canRun() && isOpen(s.ID, other.ID) && isOpen(other.ID, s.ID) {
				reached++
			}
		}
	}
	return reached > nodes/2
}

// ExamineSilence probes the nodes once in a run, also with a request like the last that waited in vain.
func (a *adapter) ExamineSilence() {
	a.hangs.examined.Do(func() {
		h := a.run.History()
		a.reportHang(hang.Examine(a.run.Ctx, a.nodesToExamine(h, likeLastUnanswered(h))...), func() {})
	})
}

// probeAfter is how long a wait goes on before the nodes are probed beside it.
const probeAfter = 7 * time.Second

// examineDuring calls wait, whose failure must fail the test. If that takes long, it probes the nodes meanwhile, with
// requests that change nothing. They are asked for their stacks only if the wait is in vain.
func (a *adapter) examineDuring(wait func() error) error {
	ctx, cancel := context.WithCancel(a.run.Ctx)
	defer cancel()
	found := make(chan hang.Silent, 1)
	probing := time.AfterFunc(probeAfter+a.run.Slack(), func() {
		found <- hang.FindSilent(ctx, a.nodesToExamine(a.run.History(), nil)...)
	})
	err := wait()
	if probing.Stop() {
		return err
	}
	if err == nil {
		cancel()
	}
	if silent := <-found; len(silent) > 0 && ctx.Err() == nil {
		a.hangs.examined.Do(func() { a.reportHang(silent.Examine(ctx), func() {}) })
	}
	return err
}

// nodesToExamine returns the nodes that can run. Their probes change nothing, apart from the further requests.
func (a *adapter) nodesToExamine(h history.History, further []curl.Request) (nodes []hang.Node) {
	all := a.hangs.servers()
	for _, s := range all {
		if !s.canRun() {
			continue
		}
		n := hang.Node{Name: s.Name, Process: s.Process, HasQuorum: s.hasQuorum(all), MachineWasBusy: a.machineWasBusy}
		n.Probes = a.probesFor(s, n.HasQuorum, h, further)
		if len(all) == 1 { // a history does not say which node has served an operation
			n.LastServed = lastServed(h)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// staleHeartbeat changes nothing, and a node needs no other to answer it.
var staleHeartbeat = curl.Request{
	Method: http.MethodPost, Path: raftwatch.Path + string(raftwatch.AppendEntries), Header: curl.JSONHeader,
	Body: `{"Term":0,"PrevLogIndex":0,"PrevLogTerm":0,"Entries":[],"LeaderCommit":0}`,
}

func (a *adapter) probesFor(s startedServer, hasQuorum bool, h history.History, further []curl.Request) (probes []hang.Probe) {
	for _, q := range append(slices.Clip(further), curl.Ping(), noOpWrite("x")) {
		probes = append(probes, hang.NewProbe(q, s.Addr, s.Cluster != nil))
	}
	wasRead := func(e history.Event) bool { return e.Kind == history.Message && e.Code != cause.Narrative }
	peerAddr := cmp.Or(s.PeerAddr, s.Addr)
	speaksLikePages := !a.AnyRaft && !a.dialect.IsForeign() && (peerAddr == s.Addr && hasQuorum || slices.ContainsFunc(h.Events, wasRead))
	if s.Cluster != nil && speaksLikePages {
		probes = append(probes, hang.NewProbe(staleHeartbeat, peerAddr, false))
	}
	return probes
}

// lastServed describes the operation that was answered last, or returns "". It may have left a lock behind.
func lastServed(h history.History) string {
	served := slices.DeleteFunc(slices.Clone(h.Ops), func(op history.Op) bool { return op.Outcome != history.OK })
	if len(served) == 0 {
		return ""
	}
	op := slices.MaxFunc(served, func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
	return fmt.Sprintf("%s %.60q ⇒ %s", op.Kind, op.Key, op.Status)
}

// likeLastUnanswered returns a request like the last that waited in vain, if there is one. Perhaps only its kind hangs.
func likeLastUnanswered(h history.History) []curl.Request {
	methods := map[history.Kind]string{history.Get: http.MethodGet, history.Put: http.MethodPut, history.Delete: http.MethodDelete}
	for _, op := range slices.Backward(h.Ops) {
		if method, known := methods[op.Kind]; known && rig.WaitedInVain(op) {
			return []curl.Request{{Method: method, Path: curl.KeyPath(op.Key), Body: op.Value}}
		}
	}
	return nil
}

// ExamineSilence implements raftrules.Node.
func (n *loneNode) ExamineSilence(probe hang.Probe, conversation []history.Event) {
	n.reportHang(hang.Examine(n.r.Ctx, n.toExamine(probe)), conversation)
}

// AwaitPort implements raftrules.Node.
func (n *loneNode) AwaitPort() error {
	err := n.adapter.program.AwaitPort(n.r.Ctx, *n.latest, n.starts[len(n.starts)-1])
	n.reportHang(examineStart(n.toExamine(), err), nil)
	return err
}

// NotePowerFailures implements raftrules.Node.
func (n *loneNode) NotePowerFailures(all []raftrules.PowerFailure) { n.powerFailures = all }

// examineStart returns nil unless err says that the node's start has stalled.
func examineStart(n hang.Node, err error) *hang.Report {
	if stalled, ok := errors.AsType[program.StalledError](err); ok {
		return hang.ExamineStart(n, stalled, stalled.ListensElsewhere)
	}
	return nil
}

func (n *loneNode) toExamine(probes ...hang.Probe) hang.Node {
	a, p := n.adapter, n.starts[len(n.starts)-1]
	node := hang.Node{Name: p.Name, Process: p, Probes: probes, MachineWasBusy: a.machineWasBusy}
	if a.test.Topology == nil {
		node.Name = rig.ServerName
	}
	if n.powerFailures != nil {
		node.Background = "Before that, " + describePowerFailures(n.powerFailures) + " It was restarted on the files that survived."
	} else if len(n.starts) > 1 {
		node.Background = "It had been restarted on its existing data."
	}
	return node
}

func (n *loneNode) reportHang(report *hang.Report, conversation []history.Event) {
	if report == nil || !report.Hangs { // its rule says what the node has failed to do
		return
	}
	n.adapter.reportHang(report, func() {
		n.Kill()
		n.r.Fail(recordPowerFailures(n.r.Run, n.powerFailures))
		n.r.Rec.Take(history.History{Events: conversation})
		n.addToRun()
	})
}

// reportHang ends the run if report is the first to show a hang. addEvidence is called before that.
func (a *adapter) reportHang(report *hang.Report, addEvidence func()) {
	if report == nil {
		return
	}
	a.hangs.reported.Do(func() {
		if report.Dump != "" {
			a.run.Fail(os.WriteFile(filepath.Join(a.run.Dir, hang.DumpFile), []byte(report.Dump), 0o644))
		}
		if e, ok := report.Doubt(); ok {
			a.run.Rec.Event(e)
		}
		if report.Hangs {
			addEvidence()
			a.run.Rec.Event(report.Event())
			a.run.GiveUp(errStoreHangs)
		}
	})
}

// hasHung reports whether a hang has ended the run. Whatever was under way then proves nothing.
func hasHung(r *rig.Run) bool { return errors.Is(context.Cause(r.Ctx), errStoreHangs) }

func (a *adapter) machineWasBusy(last time.Duration) bool {
	now := time.Now()
	return a.run.WasHeldUp(now.Add(-last), now)
}

const oneConnection = "Your store serves one connection at a time. After the test, the judge kept one connection open and sent a request on a second. " +
	"The answer came only once the first was closed. Give each connection its own thread or task (in Python, use socketserver.ThreadingTCPServer)."

// noteOneConnection finds out whether a single server that has kept a client waiting serves one connection at a time.
func (a *adapter) noteOneConnection() {
	all := a.hangs.servers()
	if len(all) != 1 || !all[0].canRun() || !slices.ContainsFunc(a.run.History().Ops, rig.WaitedInVain) {
		return
	}
	if curl.ServesOneConnection(a.run.Ctx, all[0].Addr, time.Second) {
		a.run.Rec.Event(history.Event{Kind: cause.OneConnection, Text: oneConnection})
	}
}
