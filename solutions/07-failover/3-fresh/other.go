//go:build solution

package reads

import (
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

func (r *Reads) Handle(input any) {
	if in, ok := input.(replication.Read); ok && in.Level == Linearizable {
		in.Arrived = r.Now
		r.waiting = append(r.waiting, in)
		return
	}
	m, _ := input.(node.Message)
	if q, ok := m.Body.(ReadIndex); ok {
		r.answer(m.From, q)
	}
	if a, ok := m.Body.(ReadIndexReply); ok {
		r.asked = 0
		r.pass(func(in replication.Read) bool { return in.Arrived <= a.Sent }, replication.Session, a.At)
	}
}

// answer tells another node how far this node has got, once this node is sure that it leads.
func (r *Reads) answer(to node.ID, q ReadIndex) {
	r.Replication.Handle(replication.Read{
		Level: replication.Leader, Deadline: r.Env.Now() + confirmTimeout,
		View:  func(*machine.Machine) { r.Send(to, ReadIndexReply{q.Sent, r.Log.At(r.LastApplied)}) },
		Reply: func(replication.ReadResult) {},
	})
}
