package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
)

// changes serves a path that answers with err, and records the numbers of the requests.
func changes(t *testing.T, n *network, err error) (asked *[]uint64) {
	asked = new([]uint64)
	serve(t, n, newStore(10), server.Config{Changes: map[string]server.Change{
		"/change": func(_ context.Context, id session.Identity, _ []byte) (kv.Version, error) {
			*asked = append(*asked, id.Number)
			return 7, err
		},
	}})
	return asked
}

func isChange(request []byte) bool { return bytes.HasPrefix(request, []byte("POST /change ")) }

func TestAChangeComesAgainUnderItsNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		asked := changes(t, n, nil)
		n.lose = first(2, isChange)
		v, err := dial(t, n, client.Config{}).Change(t.Context(), "/change", nil)
		require.NoError(t, err)
		require.EqualValues(t, 7, v)
		require.Equal(t, []uint64{1, 1, 1}, *asked)
	})
}

func TestAConflictSettlesWhatBecameOfAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		p := server.NewProblem(http.StatusPreconditionFailed, server.CodeConflict, "no")
		p.Members = json.RawMessage(`{"who":"alice"}`)
		changes(t, n, p)
		n.lose = first(1, isChange)
		_, err := dial(t, n, client.Config{}).Change(t.Context(), "/change", nil)
		require.NotErrorIs(t, err, kv.ErrUnknown)
		p, ok := errors.AsType[*server.Problem](err)
		require.True(t, ok, "%v", err)
		require.Equal(t, server.CodeConflict, p.Code)
		require.Contains(t, string(p.Members), `"who":"alice"`)
	})
}

// A refusal other than a conflict applies only to the last try. An earlier try may have been applied.
func TestARefusedChangeMayHaveHappenedBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		changes(t, n, server.NewProblem(http.StatusGone, "gone", "no"))
		n.lose = first(1, isChange)
		_, err := dial(t, n, client.Config{}).Change(t.Context(), "/change", nil)
		require.ErrorIs(t, err, kv.ErrUnknown, "the first try got no answer, and the refusal of the second says nothing about it")
		_, ok := errors.AsType[*server.Problem](err)
		require.False(t, ok, "the outcome is unknown, but the error also wraps the refusal of the last try. A caller that finds a refusal takes it for a no, so keep only its text, and neither wrap nor join it")
	})
}
