package members

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Gate is the module in front of replication. It keeps a client's write from the log while the leader
// is on its way out, or the cluster is still gaining its first voters.
type Gate struct {
	members *Members
	refusal func() error
	next    node.Module
}

// NewGate returns a gate in front of next. refusal returns why the leader takes no writes for now, or nil.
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
	case g.refusal() != nil: // before replication can report an overload: being sent elsewhere helps more than a retry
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
