package members

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Gate is the node.Module that filters clients' writes before replication sees them. It refuses writes
// while the leader is being removed, is handing over its leadership or may have been replaced. It delays writes
// while a new cluster is still adding its initial voters.
type Gate struct {
	members *Members
	refusal func() error
	next    node.Module
}

// NewGate returns a gate that passes accepted writes on to the given module. The gate calls the function refusal
// for each write. If that function returns an error, the gate refuses the write with that error.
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
	case g.refusal() != nil: // checked before replication can answer "overloaded", because the client should try another node rather than retry here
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
