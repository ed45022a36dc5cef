package clustersim

import (
	"fmt"
	"time"

	"zeyrho/harness/matrix/recipe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
)

// Scenarios for the moments in which a cluster begins.

var memberScenarios = []Scenario{
	{
		Name:     "young-cluster",
		Question: "A new cluster acknowledges its first write, and at once loses a minority for good, the leader included: does the majority carry on, and has it got the write?",
		Judges:   standardExcept("undisturbed"), Needs: []string{"first-write", "disk-gone", "new leaders"},
		Quick: 4, columns: feature.Failover.Columns(), generate: (*generator).youngCluster,
	},
	{
		Name:     "forced-by-mistake",
		Question: "Somebody forces a new cluster on one node while the others are alive, and then their leader is restarted: do the two clusters stay apart, and does the old one carry on?",
		Judges:   append(standardExcept(), "gap"), Needs: []string{"forced", "kill", "new leaders"},
		// Where nodes elect, the forced node leads at once, and clients that ask it see another store.
		columns: feature.ControlPlane.Columns(), generate: (*generator).forcedByMistake,
	},
}

// youngCluster lets the clients write from the very start, while the last nodes may only just be
// starting.
func (g *generator) youngCluster() {
	minority := g.Nodes / 2
	g.Late = g.rng.IntN(minority + 1)
	g.Times.WarmUp, g.Times.Faults = 0, Span(3*sec)
	g.Work.Writes, g.Work.Numbered = 80, 0 // so that the first write is not just a session

	for n := g.Nodes - g.Late; n < g.Nodes; n++ {
		g.at(g.between(0, 50*ms), Fault{Kind: Join, Node: fmt.Sprintf("n%d", n+1)})
	}
	g.at(0, Fault{Kind: FirstWrite, Node: leader, Size: minority})

	if g.Late > 0 && g.Seed%2 == 0 { // a node is killed while it has only the first entries, which name few members or none
		g.Batch = 1
		g.at(0, Fault{Kind: Kill, Node: self, For: Span(10 * ms), When: Trigger{Event: entersTerm, Delay: Span(g.between(2*ms, 10*ms))}})
	}
}

// loseAfterFirstWrite waits until a write has been acknowledged, and then destroys the disks of the
// leader and of f.Size-1 followers. Unlike DiskGone, it does not ask whether they can be spared.
func (w *world) loseAfterFirstWrite(f *Fault) {
	if w.healed {
		return
	}
	l := w.leader()
	if l == nil || !w.hasAcknowledged(l) {
		w.after(200*time.Microsecond, func() { w.loseAfterFirstWrite(f) })
		return
	}

	w.count(string(FirstWrite), 1)
	for lost, h := 0, l; lost < f.Size && h != nil; lost++ {
		w.crash(h, h.disk.Clone(), &Fault{Kind: DiskGone}, "")
		h = w.pick(follower, f.Draw)
	}
}

// hasAcknowledged reports whether h has applied a write in a turn that has ended.
func (w *world) hasAcknowledged(h *host) bool {
	p := h.process
	return p.Machine != nil && p.Machine.Len() > 0 && w.invariants.of(h).applied == p.LastApplied
}

// forcedByMistake restarts the leader while a follower is the only member of a new cluster.
func (g *generator) forcedByMistake() {
	g.at(g.between(0, sec), Fault{Kind: Forced, Node: follower, For: Span(7 * sec)})
	g.at(g.between(2*sec, 3*sec), Fault{Kind: Kill, Node: leader, For: Span(g.between(50*ms, 500*ms))})
}

// forced returns a copy of h's disk on which a new cluster has been forced. That cluster must have the
// keys of h's whole log, committed or not, and none of its sessions.
func (w *world) forced(f *Fault, h *host) *memdisk.Disk {
	d, env := h.disk.Clone(), &standaloneEnv{f.Draw}
	c := w.plan.config(h.id, false, env)
	old, err := recipe.Open(w.plan.Column, c, env, h.disk.Clone())
	if err != nil {
		w.fail("recovery", "%v cannot start from its disk: %v", h.id, err)
		return d
	}
	if old.Log.Last().Index == 0 {
		return d
	}
	old.Commit(old.Log.Last().Index)
	for range old.CommitIndex - old.LastApplied { // each call applies at least one entry
		old.Apply(func(node.Position, machine.Answer) {})
	}

	c.ForceNew = old.Log.ClusterID
	forced, err := recipe.Open(w.plan.Column, c, env, d)
	if err != nil {
		w.fail("recovery", "no new cluster can be forced on %v: %v", h.id, err)
		return d
	}
	want := contentsOf(old.Machine)
	want.sessions.Incarnation, want.sessions.Slots = forced.Log.ClusterID, nil
	if differ := contentsOf(forced.Machine).against(want); differ != "" {
		w.fail("a forced cluster has its keys", "a new cluster was forced on %v, whose log ended at %v, but %s", h.id, old.Log.Last(), differ)
	}
	return d.Clone()
}
