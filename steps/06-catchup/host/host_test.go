package host_test

import (
	"encoding/json"
	"flag"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/03-server/server"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/host"
	"zeyrho/steps/06-catchup/store"
	"zeyrho/steps/support/program"
)

// serve opens a node of this step with these flags.
func serve(t *testing.T, args string) (h *host05.Host, n *store.Node, o program.Opened) {
	t.Helper()
	step := host05.Step{Name: "test", Kinds: host.Kinds(), Flags: func(*flag.FlagSet, *host05.Flags) {}}
	step.Open = func(empty *host05.Host) (err error) {
		h = empty
		n, err = store.Open(store.Config{Self: 1, Replication: replication.Config{New: h.Flags.Settings()}}, h.World, h.World.Disk)
		require.NoError(t, err)
		host.Serve(h, n)
		return nil
	}
	o, err := labtest.Open(t, step.Program("test"), args)
	require.NoError(t, err)
	return h, n, o
}

func TestAMistakeInANewMemberIsNamed(t *testing.T) {
	_, _, o := serve(t, "-new")
	for body, want := range map[string]string{
		`{"id": 4, "Peer": "a:1"}`:                    `unknown object member name "Peer"`,
		`{"id": 4, "id": 5}`:                          `duplicate object member name "id"`,
		`{"id": 4, "voter": "yes"}`:                   `bool within "/voter"`,
		`{"id": 4} {"id": 5}`:                         "after top-level value",
		`{"id": 4}` + strings.Repeat(" ", 2000) + "x": "it is longer than",
		"{\x00}\x00":                                  "save it as UTF-8",
		``:                                            "unexpected EOF",
		`{"id": 4`:                                    "unexpected EOF",
		`[4]`:                                         "JSON array into",
		`{"id": 70000}`:                               `within "/id"`,
		`{"id": 4, "peer": {"port": 1}}`:              `string within "/peer"`,
		// What an editor adds is forgiven, so this gets as far as the address.
		"\ufeff{\"id\": 4,\r\n\"peer\": \"nowhere\"}\r\n\r\n": `peer "nowhere"`,
	} {
		status, answer := labtest.Ask(o, "POST", "/members", body)
		require.Equal(t, http.StatusBadRequest, status, body)
		var p server.Problem
		require.NoError(t, json.Unmarshal([]byte(answer), &p))
		require.Contains(t, p.Detail, want)
	}
}

// The next leader may have all the missing entries and send no snapshot.
func TestATransferEndsWithItsLeader(t *testing.T) {
	h, n, o := serve(t, "")
	require.NotContains(t, labtest.Status(t, o)["snapshot"], "receiving")

	inTurn := func(change func()) {
		labtest.Await(t, "the node has time", func() bool {
			return h.Do(t.Context(), func() error { change(); return nil }) == nil
		})
	}

	first := node.Term(0).Next(2)
	inTurn(func() {
		n.Catchup.Replication.ObserveTerm(first)
		n.Catchup.Replication.Send(2, catchup.ChunkRequest{Term: first, At: node.Position{Index: 9, Term: first}, Size: 600})
	})
	require.Contains(t, labtest.Status(t, o)["snapshot"], "receiving")

	inTurn(func() {
		n.Catchup.Replication.ObserveTerm(first.Next(3))
	})
	require.NotContains(t, labtest.Status(t, o)["snapshot"], "receiving")
}
