package partition_test

import (
	"context"
	"runtime/debug"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

// watched is a context that records the call stack whenever its method Done is called. A request calls Done
// while it waits for its log entry, so the stack shows which functions logged the entry.
type watched struct {
	context.Context
	stack *atomic.Value
}

func (w watched) Done() <-chan struct{} {
	w.stack.Store(string(debug.Stack()))
	return w.Context.Done()
}

// A transaction must pass through wire.Store.Txn with or without -group, so that a student who adds a print
// statement there sees its output.
func TestATransactionIsLoggedByPackageWireWithOrWithoutGroup(t *testing.T) {
	for name, group := range map[string]string{"with": "g0", "without": ""} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "")
				give(t, s, "alice")
				o := partition.Serve(wire.Serve(program.Opened{Store: s.latest, Wrap: s.latest.Wrap}), s.Client, group)

				var stack atomic.Value
				_, err := o.Changes["/txn"](watched{t.Context(), &stack}, session.Identity{}, []byte(`{"put": {"bob": "10"}}`))
				require.NoError(t, err)
				require.Regexp(t, `api\.\(\*Store\)\.Write\(.*\n.*\n.*wire\.\(\*Store\)\.Txn\(`, stack.Load())

				bob, err := s.Get(t.Context(), "bob")
				require.NoError(t, err)
				require.Equal(t, "10", string(bob.Value))
			})
		})
	}
}
