package clustersim

import (
	"maps"
	"slices"
	"time"

	"zeyrho/harness/matrix/recipe"
	"zeyrho/steps/05-replication/node"
)

// lacksQuorum reports whether an election may be impossible with the nodes that are running. That is
// so if too few are voters with whole logs, according to the committed members or to a later list in a
// running node's log.
func (w *world) lacksQuorum() bool {
	g := w.invariants
	var running uint64
	lists := []members{g.committedMembers()}
	for _, h := range w.running() {
		if h.process.LostIn() == 0 {
			running |= 1 << h.bit
		}
		if g.of(h).safe.Index > g.most {
			lists = append(lists, g.who(h))
		}
	}
	return slices.ContainsFunc(lists, func(list members) bool {
		n, need := g.votesAmong(list, running)
		return n < need
	})
}

// forcedStart is how long the nodes are down when a new cluster is forced. By then, the messages of the
// old cluster are gone.
const forcedStart = time.Second

// forceNew types "force-new-cluster" for the running node with the most up-to-date log, and wipes the
// others, so that they can be added again. Like the shell, it does nothing while a quorum is running.
func (w *world) forceNew() {
	survivor := mostUpToDate(w.running())
	if !w.elects || survivor == nil || last(survivor).Index == 0 || !w.lacksQuorum() {
		return
	}
	if survivor.busy && survivor.paused == 0 { // it is stopped between two turns
		w.after(ms, w.forceNew)
		return
	}

	w.count(string(forceNew), 1)
	w.excuse("the operator forces a new cluster on " + survivor.name)
	d := w.forced(&Fault{Draw: uint64(w.now)}, survivor)
	n, err := recipe.Open(w.plan.Column, w.plan.config(survivor.id, false, new(standaloneEnv)), new(standaloneEnv), d.Clone())
	if err != nil {
		w.fail("recovery", "%v cannot start from its disk: %v", survivor.id, err)
		return
	}

	for _, h := range w.hosts {
		h.exit()
		h.disk, h.withheld = w.blank(h), true
	}
	survivor.disk, survivor.amnesiac = d, false
	w.invariants.beginAgain(n)
	w.after(forcedStart, func() {
		for _, h := range w.hosts {
			h.withheld = false
		}
		w.restart(survivor)
	})
}

// beginAgain forgets the old cluster, apart from the log on which a new one was forced at n.
func (g *invariants) beginAgain(n *recipe.Node) {
	base := n.Log.Last()
	g.slot(base.Index)
	g.log, g.most = g.log[:base.Index+1], base.Index
	for index := uint64(1); index <= base.Index; index++ {
		term := n.Log.At(index).Term
		kept := entry{term: term, before: n.Log.At(index - 1).Term, who: n.Failover.Members.All()}
		g.log[index] = slot{entries: []entry{kept}, committed: term}
	}

	g.frozen = map[node.Position]frozen{base: {contentsOf(n.Machine), true}}
	maps.DeleteFunc(g.begins, func(e node.Term, _ uint64) bool { return e > base.Term })
	clear(g.reigns)
	clear(g.changed)
}
