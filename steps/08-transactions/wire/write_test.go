package wire_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/api"
	"zeyrho/steps/08-transactions/store"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

func TestARetryIsRecognisedInEitherFormOfTheLog(t *testing.T) {
	const text = `{"put": {"a": "1"}}`
	for _, logged := range []string{text, "txn put 1:a 1:1"} {
		memnet.Test(t, func(t *testing.T) {
			_, loop, end, ended := run(t, t.TempDir(), store.Open)
			defer func() {
				end()
				require.NoError(t, <-ended)
			}()
			s := wire.Serve(program.Opened{Store: &api.Store{Loop: loop}}).Store.(*wire.Store)

			opened, err := s.Write(t.Context(), machine.Request{OpenSession: true, Tag: 1})
			require.NoError(t, err)
			id := session.Identity{Session: opened.Session, Number: 1}
			first, err := s.Write(t.Context(), machine.Request{Identity: id, Change: []byte(logged)})
			require.NoError(t, err)

			v, err := s.Txn(t.Context(), id, []byte(text))
			require.NoError(t, err, logged)
			require.Equal(t, first.Result.Version, v, "the first answer")

			_, err = s.Txn(t.Context(), id, []byte(`{"put": {"a": "2"}}`))
			require.ErrorIs(t, err, session.ErrReused, logged)
			a, err := s.Get(t.Context(), "a")
			require.NoError(t, err)
			require.Equal(t, kv.Item{Key: "a", Value: []byte("1"), Version: v}, a)

			id.Number++
			v, err = s.Txn(t.Context(), id, []byte(text))
			require.NoError(t, err)
			again, err := s.Write(t.Context(), machine.Request{Identity: id, Change: []byte("txn put 1:a 1:1")})
			require.NoError(t, err, "a new transaction is logged as a record")
			require.Equal(t, v, again.Result.Version)
		})
	}
}
