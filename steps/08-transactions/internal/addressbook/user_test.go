//go:build !js

package addressbook_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/internal/addressbook"
)

func TestANodeRefusesOnlyRequestsForAnotherUser(t *testing.T) {
	for name, c := range map[string]struct {
		node, client     string
		onlyOwn, refused bool
	}{
		"the same user":           {node: "1000", client: "1000", onlyOwn: true},
		"another user":            {node: "1000", client: "1001", onlyOwn: true, refused: true},
		"another user who shares": {node: "1000", client: "1001"},
		"an older client":         {node: "1000"},
		"a node without a user":   {client: "1001", onlyOwn: true},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				node := addressbook.New()
				node.Identify("theirs", "")
				node.IdentifyUser(c.node, true)
				served := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
				at := memnet.Server(t, node.Guard(served)).URL

				client := addressbook.New()
				client.Enter("b", at)
				client.IdentifyUser(c.client, c.onlyOwn)
				direct := &http.Transport{DialContext: memnet.Dial, DisableKeepAlives: true}
				resp, err := (&http.Client{Transport: client.Wrap(direct)}).Get(at)
				require.NoError(t, err)
				resp.Body.Close()

				require.Equal(t, c.refused, resp.StatusCode != http.StatusNoContent, "is the request refused?")
				require.Equal(t, c.refused, client.Foreign(strings.TrimPrefix(at, "http://")), "is the node known to be foreign?")
				require.Equal(t, c.refused, client.CheckUser("b") != nil, "is the group known to be another user's?")
				require.Equal(t, c.refused, resp.Header.Get("Cluster") == "", "a client must not take the name of another user's cluster")
			})
		})
	}
}
