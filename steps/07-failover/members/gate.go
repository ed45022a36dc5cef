package members

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Gate is the node.Module that filters clients' writes before replication sees them. It refuses them
// while the leader is being removed, is handing over or may have been replaced. It holds them back
// while a new cluster is still adding its initial voters.
type Gate struct {
	members *Members
	refusal func() error
	next    node.Module
}

// NewGate returns a gate in front of the module next. The callback refusal returns the error with
// which the leader must refuse writes for now, or nil.
func NewGate(m *Members, refusal func() error, next node.Module) *Gate {
	return &Gate{members: m, refusal: refusal, next: next}
}

// Handle implements node.Module.
func (g *Gate) Handle(input any) {
	m := g.members
	w, isWrite := input.(replication.Write)
	switch {
	case !isWrite || !m.Replica.Leads:
		g.next.Handle(input)
	case m.isLeaving():
		m.refuse(w, errLeaving)
	case m.isBootstrapping():
		m.hold(w)
	case g.refusal() != nil: // takes priority over replication's "overloaded" error: the client should try another node, not retry here
		m.refuse(w, g.refusal())
	default:
		g.next.Handle(input)
	}
}

// Tick implements node.Module.
func (g *Gate) Tick() {
	g.members.release(g)
	g.next.Tick()
}
