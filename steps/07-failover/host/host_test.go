package host_test

import (
	"log/slog"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/host"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/support/program"
)

// serve opens a node of this step with these flags.
func serve(t *testing.T, args string) program.Opened {
	t.Helper()
	options := &host.Options{OpenStore: store.Open}
	o, err := labtest.Open(t, options.Step("test", "", 0).Program("test"), args)
	require.NoError(t, err)
	return o
}

// configFor returns what the store is told by a node with these flags.
func configFor(t *testing.T, args string) (told store.Config) {
	t.Helper()
	options := &host.Options{OpenStore: func(c store.Config, _ node.Env, _ disk.Disk) (*store.Node, error) {
		told = c
		return nil, net.ErrClosed
	}}
	_, err := labtest.Open(t, options.Step("test", "", 0).Program("test"), args)
	require.ErrorIs(t, err, net.ErrClosed)
	return told
}

// planeOf returns what the agent of a node with the configuration c knows about its control plane.
func planeOf(t *testing.T, c store.Config) controlplane.Config {
	t.Helper()
	m := script.New(1, script.Recipe{}).Members[0]
	n, err := store.Open(c, m, m.Disk)
	require.NoError(t, err)
	return story.Peek[controlplane.Config](n.Elector, "config")
}

func TestTheFlagsOfFailoverReachTheStore(t *testing.T) {
	c := configFor(t, "")
	require.Nil(t, c.NewElector, "by default the nodes elect their leader")
	require.Zero(t, c.Lease, "by default a leader always asks")
	require.Nil(t, c.New)

	c = configFor(t, "-id 2 -new -sessions 7 -segment 900 -election-timeout 2s -read-lease 1s -snapshot-every 800 -keep 6")
	require.EqualValues(t, 2, c.Self)
	require.Equal(t, &machine.Settings{Sessions: 7}, c.New)
	require.EqualValues(t, 900, c.SegmentSize)
	require.Equal(t, 2*time.Second, c.Timeout)
	require.Equal(t, time.Second, c.Lease)
	require.EqualValues(t, 800, c.Catchup.Every)
	require.EqualValues(t, 6, c.Catchup.Keep)

	c = configFor(t, "-failover controlplane")
	require.Equal(t, controlplane.Config{Mode: controlplane.Confirmed, ID: 4, Timeout: 500 * time.Millisecond}, planeOf(t, c))

	c = configFor(t, "-failover controlplane -mode longest -plane 7 -election-timeout 2s -peers 2=127.0.0.1:7102,7=127.0.0.1:7107")
	require.Equal(t, controlplane.Config{Mode: controlplane.Longest, ID: 7, Timeout: 2 * time.Second}, planeOf(t, c))
	require.Equal(t, []node.ID{2}, c.Peers, "the control plane holds no data")
}

func TestOnlyTheNamedNodeIsForced(t *testing.T) {
	require.Equal(t, "ABCDEFGH2345", configFor(t, "-id 2 -force-new-cluster n2:ABCDEFGH2345").ForceNew)
	require.Empty(t, configFor(t, "-id 3 -force-new-cluster n2:ABCDEFGH2345").ForceNew)
}

func TestTheControlPlaneIsAFurtherProcessWithoutData(t *testing.T) {
	o := serve(t, "-failover controlplane -plane 5 -id 5")
	require.Equal(t, "plane", labtest.Status(t, o)["role"])
	status, _ := labtest.Ask(o, "POST", "/promote", "")
	require.Equal(t, http.StatusConflict, status)

	var cluster lab.Config
	require.NoError(t, cluster.AddPlane(4))
	require.Equal(t, 4, cluster.Nodes)
	require.ErrorContains(t, cluster.AddPlane(3), "needs a higher number")
}

func TestTheMembersAreListedAsTheyComeAndGo(t *testing.T) {
	absent, err := net.Listen("tcp", "127.0.0.1:0") // a learner that never answers
	require.NoError(t, err)
	defer absent.Close()
	o := serve(t, "-new")
	ask := func(method, path, body string) string {
		_, answer := labtest.Ask(o, method, path, body)
		return answer
	}

	const voter = `"counts":true,"id":"n1"`
	labtest.Await(t, "n1 is a voter", func() bool { return strings.Contains(ask("GET", "/members", ""), voter) })
	ask("POST", "/members", `{"id": 4, "peer": "`+absent.Addr().String()+`", "voter": true}`)
	require.Contains(t, ask("GET", "/members", ""), `"counts":false,"id":"n4"`, "it has not caught up")

	ask("DELETE", "/members/4", "")
	require.Contains(t, ask("GET", "/members", ""), voter)
	require.NotContains(t, ask("GET", "/members", ""), "n4")
}

func TestAMemberIsNamedByItsNumberAlone(t *testing.T) {
	o := serve(t, "-new")
	for path, ok := range map[string]bool{"/members/2": true, "/members/n2": true, "/members/x/y/2": false, "/members/2/": false, "/members/": false} {
		status, _ := labtest.Ask(o, "DELETE", path, "")
		require.Equal(t, ok, status != http.StatusBadRequest, path)
	}
}

// If the program forgot to register a kind, it would never arrive. The other tests use no sockets
// and would not notice.
func TestOneMessageOfEachKindArrivesOverASocket(t *testing.T) {
	kinds := slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, pace.Kinds, reads.Kinds, controlplane.Kinds)
	address := labtest.FreeAddress(t)
	n := serve(t, "-peer-listen "+address)

	l, err := net.Listen("tcp", "127.0.0.1:0") // where the node answers
	require.NoError(t, err)
	defer l.Close()
	other := transport.New(t.Context(), transport.Config{
		Cluster: "test", Self: 2, Address: l.Addr().String(), Kinds: kinds, Log: slog.New(slog.DiscardHandler),
		Receive: func(node.Message, int) bool { return true },
	})
	go other.Serve(l)
	other.Set(1, address)
	for _, kind := range kinds {
		other.Send(node.Message{From: 2, To: 1, Body: reflect.Zero(kind).Interface()})
	}
	labtest.Await(t, "every kind has arrived", func() bool {
		links, _ := n.Status()["links"].([]transport.Status)
		return len(links) == 1 && links[0].Received >= len(kinds) // a post whose answer is late is sent again
	})
}
