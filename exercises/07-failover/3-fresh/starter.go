//go:build starter

package reads

import (
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Handle implements node.Module.
//
// EXERCISE 7.3: in this version a follower shows what it has, and a leader answers no question.
func (r *Reads) Handle(input any) {
	switch in := input.(type) {
	case replication.Read:
		if in.Level == Linearizable {
			r.waiting = append(r.waiting, in)
			r.pass(func(replication.Read) bool { return true }, replication.Stale, node.Position{})
		}

	case node.Message:
		if _, isQuestion := in.Body.(ReadIndex); isQuestion {
			r.Replication.Handle(replication.Read{
				Level:    replication.Leader,
				Deadline: r.Env.Now() + confirmTimeout,
				View:     func(*machine.Machine) {},       // called if the read succeeds; must not be nil
				Reply:    func(replication.ReadResult) {}, // called when it ends in any way; must not be nil
			})
		}
	}
}
