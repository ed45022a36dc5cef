package members_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// A leader that hears nobody soon has a full backlog. If it then knows that it may have been
// replaced, it must say so: a client that is told "overloaded" comes back to the same node.
func TestALeaderThatRefusesWritesDoesNotBlameItsBacklog(t *testing.T) {
	m := begin(t, 3, 0)
	var refusal, answer error
	gate := members.NewGate(m, func() error { return refusal }, m.Guard)
	put := func() {
		gate.Handle(replication.Write{
			Request: machine.Request{Command: kv.Put("k", make([]byte, kv.MaxValue))},
			Reply:   func(r replication.Result) { answer = r.Err },
		})
		for _, reply := range m.Replication.Out.Replies {
			reply()
		}
	}

	for range 10 { // no message arrives
		put()
	}
	require.ErrorIs(t, answer, kv.ErrOverloaded)

	refusal = replication.NotLeader(0)
	put()
	require.ErrorIs(t, answer, replication.NotLeader(0))
}
