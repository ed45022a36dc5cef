package txn_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/txn"
)

func TestChangingAValueThatWasReadChangesNoWrite(t *testing.T) {
	x := txn.Begin(newMemory(), txn.Serializable)
	_, err := x.Do(t.Context(), kv.Put("alice", []byte("100")))
	require.NoError(t, err)

	it, err := x.Get(t.Context(), "alice")
	require.NoError(t, err)
	require.Equal(t, "100", string(it.Value))
	it.Value[0] = '9'
	require.Equal(t, "100", string(x.CommitRequest().Put["alice"]), "Get must return a copy")
}

// overloaded is a store that refuses every get.
type overloaded struct{ *past }

func (s overloaded) ReadSnapshot() txn.ReadSnapshot { return s }

func (overloaded) Get(context.Context, string) (kv.Item, error) { return kv.Item{}, kv.ErrOverloaded }

func TestAFailedReadIsNotTakenForAnAbsentKey(t *testing.T) {
	x := txn.Begin(overloaded{&past{memory: newMemory()}}, txn.Serializable)
	_, err := x.Get(t.Context(), "alice")
	require.ErrorIs(t, err, kv.ErrOverloaded)
	require.Empty(t, x.CommitRequest().If, "the transaction has seen nothing")
}
