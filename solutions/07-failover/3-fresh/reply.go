//go:build solution

package reads

import (
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

func (r *Reads) queue(q replication.Read) {
	q.Arrived = r.Replica.Now
	r.waiting = append(r.waiting, q)
}

func (r *Reads) answerReadIndex(from node.ID, question ReadIndex) {
	r.Replication.Handle(replication.Read{
		Level:    replication.Leader,
		Deadline: r.Replica.Env.Now() + confirmTimeout,
		View:     func(*machine.Machine) {},
		Reply: func(result replication.ReadResult) {
			if result.Err == nil {
				r.Replication.Send(from, ReadIndexReply{Sent: question.Sent, At: result.At})
			}
		},
	})
}

func (r *Reads) receiveReadIndex(answer ReadIndexReply) {
	r.asked = 0
	for len(r.waiting) > 0 && r.waiting[0].Arrived <= answer.Sent {
		r.passOldest(replication.Session, answer.At)
	}
}
