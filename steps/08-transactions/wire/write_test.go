package wire_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/wire"
)

func TestARetryIsRecognisedInEitherFormOfTheLog(t *testing.T) {
	const text = `{"put": {"a": "1"}}`
	for _, logged := range []string{text, "txn put 1:a 1:1"} {
		m := machine.New(machine.Settings{Sessions: 1, Incarnation: "inc"}, mvcc.Over(tree.New()))
		id := session.Identity{Session: m.Apply(2, machine.Request{OpenSession: true, Tag: 1}).Session, Number: 1}
		require.NoError(t, m.Apply(3, machine.Request{Identity: id, Change: []byte(logged)}).Err)

		var log []string
		post := new(wire.Store).Txn(func(_ context.Context, q machine.Request, _ mvcc.Txn) (kv.Result, error) {
			log = append(log, string(q.Change))
			a := m.Apply(uint64(3+len(log)), q)
			return a.Result, a.Err
		})

		v, err := post(t.Context(), id, []byte(text))
		require.NoError(t, err, logged)
		require.EqualValues(t, 3, v, "the first answer")
		require.Equal(t, "txn put 1:a 1:1", log[0])

		_, err = post(t.Context(), id, []byte(`{"put": {"a": "2"}}`))
		require.ErrorIs(t, err, session.ErrReused, logged)
		require.Equal(t, kv.Item{Key: "a", Value: []byte("1"), Version: 3}, m.Get("a"))
	}
}
