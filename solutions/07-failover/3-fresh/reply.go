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
	switch body := m.Body.(type) {
	case ReadIndex:
		r.Replication.Handle(replication.Read{
			Level:    replication.Leader,
			Deadline: r.Env.Now() + confirmTimeout,
			View:     func(*machine.Machine) {},
			Reply: func(shown replication.ReadResult) {
				if shown.Err == nil {
					r.Send(m.From, ReadIndexReply{Sent: body.Sent, At: shown.At})
				}
			},
		})
	case ReadIndexReply:
		r.asked = 0
		r.pass(func(in replication.Read) bool { return in.Arrived <= body.Sent }, replication.Session, body.At)
	}
}
