//go:build !js

package addressbook_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
)

const mixed = "run different releases: stop all nodes and upgrade"

// nodeOfX returns the book of a node of cluster x, and the warnings that it gives.
func nodeOfX() (*addressbook.Book, chan string) {
	b, warnings := addressbook.New(), make(chan string, 10)
	b.Identify("x", "")
	b.OnOtherRelease(func(text string) { warnings <- text })
	return b, warnings
}

func TestANodeRefusesGroupsOfAnotherReleaseButNoClient(t *testing.T) {
	node, warnings := nodeOfX()
	guarded := node.Guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	ask := func(cluster ...string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(http.MethodPost, "/part", nil), httptest.NewRecorder()
		r.Header["Cluster"] = cluster
		guarded.ServeHTTP(w, r)
		return w
	}

	require.Equal(t, http.StatusOK, ask().Code, "curl")
	told := ask("?").Header().Get("Cluster")
	require.Equal(t, http.StatusOK, ask(told).Code, "a shell of any release")
	require.Contains(t, ask("y").Body.String(), `belongs to cluster \"x\", not to \"y\"`)
	require.Empty(t, warnings)

	for _, cluster := range []string{"x", "999:x"} { // without a protocol version, and with a later one
		answer := ask(cluster)
		require.Equal(t, http.StatusServiceUnavailable, answer.Code)
		require.Contains(t, answer.Body.String(), mixed)
	}
	require.Len(t, warnings, 1)
	require.Contains(t, <-warnings, mixed)
}

func TestAGroupWithoutANumberRefusesOurRequests(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		onlyComparesNames := func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cluster", "x")
			if r.Header.Get("Cluster") != "x" {
				http.Error(w, "correct the shard map file", http.StatusServiceUnavailable)
			}
		}
		at := memnet.Server(t, http.HandlerFunc(onlyComparesNames)).URL

		node, warnings := nodeOfX()
		direct := &http.Transport{DialContext: memnet.Dial, DisableKeepAlives: true}
		resp, err := (&http.Client{Transport: node.Wrap(direct)}).Get(at)
		require.NoError(t, err)
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		require.NoError(t, err)

		require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode)
		require.Contains(t, string(text), mixed)
		require.Len(t, warnings, 1)
	})
}
