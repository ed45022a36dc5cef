//go:build !js

package addressbook_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
)

// Group a has left the store "given up" for the store "kept", but one follower still reports the old store.
// Group b has no leader.
func TestALeaderHasTheLastWordOnTheStateOfItsGroup(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		b := addressbook.New()
		b.UseDialer(memnet.Dial)
		enter := func(group, store string, leads bool) {
			node := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				const report = `{"group": %q, "leads": %t, "state": {"group": %[1]q, "layout": {"store": %[3]q, "groups": [{"name": "a"}]}}}`
				fmt.Fprintf(w, report, group, leads, store)
			}))
			b.Enter(group, node.URL)
		}
		enter("a", "given up", false)
		enter("a", "kept", true)
		enter("b", "kept", false)

		var said []string
		for _, s := range b.States(t.Context()) {
			said = append(said, s.Group+" "+s.ShardMap.Store)
		}
		require.ElementsMatch(t, []string{"a kept", "b kept"}, said)
	})
}
