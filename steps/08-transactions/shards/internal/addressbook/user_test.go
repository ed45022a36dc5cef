//go:build !js

package addressbook_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/rebalance"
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

func TestAShellReachesAnotherUsersGroupOnlyInItsOwnStore(t *testing.T) {
	in := func(store string) rebalance.State {
		return rebalance.State{Group: "a", ShardMap: rebalance.ShardMap{Store: store, Groups: []rebalance.Group{{Name: "a"}}}}
	}
	for name, c := range map[string]struct {
		own, other rebalance.State
		served     bool
	}{
		"one store":                     {own: in("S"), other: in("S"), served: true},
		"one store without an identity": {own: in(""), other: in(""), served: true},
		"two stores":                    {own: in("S"), other: in("T")},
		"the shell's group is new":      {other: in("")},
		"the other group is new":        {own: in("S")},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				serve := func(user, group string, state rebalance.State) (url string) {
					node := addressbook.New()
					node.IdentifyUser(user, true)
					node.IdentifyStore(state)
					report := func(w http.ResponseWriter, _ *http.Request) {
						w.Header().Set("Connection", "close")
						_ = json.NewEncoder(w).Encode(map[string]any{"group": group, "state": state})
					}
					return memnet.Server(t, node.Guard(http.HandlerFunc(report))).URL
				}

				shell := addressbook.New()
				shell.UseDialer(memnet.Dial)
				shell.IdentifyUser("1000", true)
				shell.Enter("a", serve("1000", "a", c.own))
				require.NotEmpty(t, shell.Living(t.Context(), "a"))
				shell.Enter("b", serve("1001", "b", c.other))
				require.Equal(t, c.served, shell.Living(t.Context(), "b") != "")
			})
		})
	}
}

func TestAShellThatNamesNodesActsForTheirUserAndNoOther(t *testing.T) {
	for name, c := range map[string]struct {
		named, other string // the users who run groups a and b; the shell's is 1000
		served       bool
	}{
		"its own store":                   {named: "1000", other: "1000", served: true},
		"another user's store":            {named: "1001", other: "1001", served: true},
		"its own group and a stranger's":  {named: "1000", other: "1001"},
		"the groups of two other users":   {named: "1001", other: "1002"},
		"nodes by hand, and a stranger's": {other: "1001"},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				serve := func(user string) (url string) {
					node := addressbook.New()
					node.IdentifyUser(user, true)
					return memnet.Server(t, node.Guard(http.NotFoundHandler())).URL
				}
				a, b := serve(c.named), serve(c.other)

				shell := addressbook.New()
				shell.IdentifyUser("1000", true)
				shell.FollowUser(a)
				direct := &http.Transport{DialContext: memnet.Dial, DisableKeepAlives: true}
				serves := func(url string) bool {
					resp, err := (&http.Client{Transport: shell.Wrap(direct)}).Get(url)
					require.NoError(t, err)
					resp.Body.Close()
					return resp.StatusCode == http.StatusNotFound
				}

				serves(a) // the first try may be refused
				require.True(t, serves(a))
				serves(b)
				require.Equal(t, c.served, serves(b), "a refusal by another node must teach the shell nothing")
			})
		})
	}
}
