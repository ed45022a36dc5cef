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

// watched is a context that notes which functions were running when its method Done was last called.
// A request calls it while it waits for its entry.
type watched struct {
	context.Context
	stack *atomic.Value
}

func (w watched) Done() <-chan struct{} {
	w.stack.Store(string(debug.Stack()))
	return w.Context.Done()
}

// A reader who puts a print statement into wire.Store.Txn must see it.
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
