package store

import (
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A restored node is elected only by whole logs, or by all voters. But it knows only the voters of its
// backup. Say n1 was copied while it was alone, and n2 and n3 were added later. The copy would elect itself.

// AskPeersIfRestored makes a restored node that is the only voter wait until all peers have said that
// they are not ahead of it. It also lets this node answer that question.
func (n *Node) AskPeersIfRestored(peers []node.ID) {
	at := slices.Index(n.Modules, node.Module(n.Succession))
	n.Modules[at] = waitingSuccession{n, peers, replication.NewSurvey(n.Catchup.Replication)}
}

// waitingSuccession is a node's Succession, for which no time passes until the peers have answered.
type waitingSuccession struct {
	node   *Node
	peers  []node.ID
	survey *replication.Survey
}

// Handle implements node.Module.
func (w waitingSuccession) Handle(input any) {
	w.survey.Handle(input)
	w.node.Succession.Handle(input)
}

// Tick implements node.Module.
func (w waitingSuccession) Tick() {
	n := w.node
	mustAsk := n.Restored() && n.Members.Alone() && !n.Forced
	hasNothingNew := func(p replication.Progress) bool { return p.IsForeign(n.Replica) || !p.IsAhead(n.Replica) }
	if !mustAsk || w.survey.All(w.peers, hasNothingNew) {
		n.Succession.Tick()
	}
}
