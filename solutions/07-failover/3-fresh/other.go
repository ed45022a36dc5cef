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
		View: func(*machine.Machine) {
			r.Replication.Send(from, ReadIndexReply{question.Sent, r.Replica.Log.At(r.Replica.LastApplied)})
		},
		Reply: func(replication.ReadResult) {},
	})
}

func (r *Reads) receiveReadIndex(answer ReadIndexReply) {
	r.asked = 0
	for range r.arrivedBy(answer) {
		r.passOldest(replication.Session, answer.At)
	}
}

// arrivedBy returns how many of the waiting reads had arrived when the question was sent.
func (r *Reads) arrivedBy(answer ReadIndexReply) int {
	for i, q := range r.waiting {
		if q.Arrived > answer.Sent {
			return i
		}
	}
	return len(r.waiting)
}
