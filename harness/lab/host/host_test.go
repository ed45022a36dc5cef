package host

import (
	"log/slog"
	"net"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/store"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/reads"
	failover "zeyrho/steps/07-failover/store"
)

func TestANodeReachesThoseThatItsParentHasNotCutOff(t *testing.T) {
	for line, want := range map[string][]node.ID{
		"":                                {1, 2, 3, 12},
		"is cut off from n2":              {1, 3, 12},
		"is cut off from n2, n3":          {1, 12},
		"is cut off from n12":             {1, 2, 3},
		"is cut off from n2, n3\n\n":      {1, 2, 3, 12},
		"is cut off from n2\nfrom n1, n3": {2, 12},
	} {
		h, ended, reached := new(host), false, []node.ID(nil)
		h.follow(strings.NewReader(line), func() { ended = true })
		for _, id := range []node.ID{1, 2, 3, 12} {
			if h.reaches(id) {
				reached = append(reached, id)
			}
		}
		require.Equal(t, want, reached, line)
		require.True(t, ended, "it ends with its parent")
	}
}

// The next leader may have all the missing entries and send no snapshot.
func TestATransferEndsWithItsLeader(t *testing.T) {
	m := script.New(1, script.Recipe{}).Members[0]
	n, err := store.Open(store.Config{Self: 1}, m, m.Disk)
	require.NoError(t, err)
	h := &host{Part: Part{Node: &n.Node, Catchup: n.Catchup}, transfers: map[node.ID]transfer{}}
	require.NotContains(t, h.snapshots(), "receiving")
	first := node.Epoch(0).Next(2)
	n.Catchup.ObserveEpoch(first)
	h.transfers[0] = transfer{Want: catchup.Want{Offer: catchup.Offer{Epoch: first, At: node.Position{Index: 9, Epoch: first}, Size: 600}}}
	require.Contains(t, h.snapshots(), "receiving")
	n.Catchup.ObserveEpoch(first.Next(3))
	require.NotContains(t, h.snapshots(), "receiving")
}

// lines receives whatever is written to a log.
type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

// If the program forgot to register a kind, it would never arrive. The other tests use no sockets
// and would not notice.
func TestOneMessageOfEachKindArrivesOverASocket(t *testing.T) {
	kinds := slices.Concat(replication.Kinds, catchup.Kinds, election.Kinds, reads.Kinds, controlplane.Kinds)
	log := make(lines, 100)
	n, err := Failover("test", "", 0, failover.Open).open(&Flags{ID: 1, Dir: t.TempDir(), PeerListen: "127.0.0.1:0", QueueWait: time.Second}, slog.New(slog.NewTextHandler(log, nil)))
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	peers := regexp.MustCompile(`peers=(\S+)`)
	at := peers.FindStringSubmatch(<-log)
	for at == nil {
		at = peers.FindStringSubmatch(<-log)
	}

	l, err := net.Listen("tcp", "127.0.0.1:0") // where the node answers
	require.NoError(t, err)
	defer l.Close()
	other := transport.New(t.Context(), transport.Config{
		Sender: transport.Sender{Self: 2, Address: l.Addr().String()}, Kinds: kinds, Log: slog.New(slog.DiscardHandler),
		Receive: func(node.Message, int) bool { return true },
	})
	go other.Serve(l)
	other.Set(1, at[1])
	for _, kind := range kinds {
		other.Send(node.Message{From: 2, To: 1, Body: reflect.Zero(kind).Interface()})
	}
	require.Eventually(t, func() bool {
		links, _ := n.Status()["links"].([]transport.Status)
		return len(links) == 1 && links[0].Received == len(kinds)
	}, 5*time.Second, 10*time.Millisecond)
}
