//go:build !js

package addressbook_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/08-transactions/shards/internal/addressbook"
)

type handlerTransport struct{ http.Handler }

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result(), nil
}

func TestARestoredGroupAndItsClientsTakeNoAddressFromAShardMap(t *testing.T) {
	for history, takes := range map[string]bool{"": true, "1-a": false} {
		node, _ := nodeOfX()
		node.IdentifyHistory(func() string { return history })
		client := addressbook.New()
		toNode := client.Wrap(handlerTransport{node.Guard(http.NotFoundHandler())})
		answer, err := toNode.RoundTrip(httptest.NewRequest(http.MethodGet, "/layout", nil))
		require.NoError(t, err)
		require.NoError(t, answer.Body.Close())

		for _, book := range []*addressbook.Book{node, client} {
			book.EnterLogged("b", "http://127.0.0.1:7118")
			require.Equal(t, takes, book.Has("b"), "history %q", history)
			book.Enter("b", "http://127.0.0.1:7318")
			require.True(t, book.Has("b"))
		}
	}
}
