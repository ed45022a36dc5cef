//go:build starter

package reads

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Handle implements node.Module.
//
// EXERCISE 7.3: this version shows what it has and leaves the leader alone.
func (r *Reads) Handle(input any) {
	if in, ok := input.(replication.Read); ok && in.Level == Linearizable {
		r.waiting = append(r.waiting, in)
		r.pass(func(replication.Read) bool { return true }, replication.Stale, node.Position{})
	}
}
