package host

import (
	"flag"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/steps/03-server/program"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/transport"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

var discard = slog.New(slog.DiscardHandler)

// parse returns the flags of a node of step whose clients come to 127.0.0.1:7001.
func parse(t *testing.T, step Step, args string) *Flags {
	t.Helper()
	f, flags := new(Flags), flag.NewFlagSet("", flag.ContinueOnError)
	f.register(flags, step.Name, step.Segment)
	step.Flags(flags, f)
	require.NoError(t, flags.Parse(strings.Fields(args)))
	require.NoError(t, f.complete("127.0.0.1:7001"))
	return f
}

// serve opens a node of step in a new directory.
func serve(t *testing.T, step Step, args string) program.Opened {
	t.Helper()
	f := parse(t, step, args)
	f.Dir = t.TempDir()
	o, err := step.open(f, discard)
	require.NoError(t, err)
	t.Cleanup(func() { o.Close() })
	return o
}

// configFor returns what the store of step 07 is told by a node with these flags.
func configFor(t *testing.T, args string) (told store.Config) {
	t.Helper()
	step := Failover("test", "", 0, func(c store.Config, _ node.Env, _ disk.Disk) (*store.Node, error) {
		told = c
		return nil, net.ErrClosed
	})
	_, err := step.Open(parse(t, step, args), World{})
	require.ErrorIs(t, err, net.ErrClosed)
	return told
}

func TestTheFlagsOfFailoverReachTheStore(t *testing.T) {
	c := configFor(t, "")
	require.Equal(t, store.ByElection, c.Failover)
	require.Equal(t, controlplane.Config{Stage: controlplane.Leases, ID: 4, Timeout: 500 * time.Millisecond}, c.Plane)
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

	c = configFor(t, "-failover controlplane -stage longest -plane 7 -election-timeout 2s -peers 2=127.0.0.1:7102,7=127.0.0.1:7107")
	require.Equal(t, store.ByControlPlane, c.Failover)
	require.Equal(t, controlplane.Config{Stage: controlplane.Longest, ID: 7, Timeout: 2 * time.Second}, c.Plane)
	require.Equal(t, []node.ID{2}, c.Peers, "the control plane holds no data")
}

func TestOnlyTheNamedNodeIsForced(t *testing.T) {
	require.Equal(t, "ABCDEFGH2345", configFor(t, "-id 2 -force-new-cluster n2:ABCDEFGH2345").ForceNew)
	require.Empty(t, configFor(t, "-id 3 -force-new-cluster n2:ABCDEFGH2345").ForceNew)
}

func TestTheControlPlaneIsAFurtherProcessWithoutData(t *testing.T) {
	step := Failover("test", "", 0, store.Open)
	require.Equal(t, "plane", serve(t, step, "-failover controlplane -plane 5 -id 5").Status()["role"])

	var cluster lab.Config
	parse(t, step, "-failover controlplane -plane 4")
	require.NoError(t, step.Parsed(&cluster))
	require.Equal(t, 4, cluster.Nodes)
	parse(t, step, "-failover controlplane -plane 3")
	require.ErrorContains(t, step.Parsed(&cluster), "needs a higher number")
}

func TestANodeTellsItsPeersWhatItsFlagsSay(t *testing.T) {
	step := Failover("test", "", 0, store.Open)
	sender := func(f *Flags) transport.Sender { return newHost(f).transportConfig(discard).Sender }

	f := parse(t, step, "")
	require.Equal(t, transport.Sender{Cluster: "test", Self: 1, URL: "http://127.0.0.1:7001"}, sender(f))
	require.Equal(t, "127.0.0.1:0", f.PeerListen)

	const args = "-id 2 -cluster blue -advertise http://127.0.0.1:80 -peers 1=127.0.0.1:7101,2=127.0.0.1:7102"
	f = parse(t, step, args)
	require.Equal(t, transport.Sender{Cluster: "blue", Self: 2, URL: "http://127.0.0.1:80", Address: "127.0.0.1:7102"}, sender(f))
	require.Equal(t, "127.0.0.1:7102", f.PeerListen)
	require.Equal(t, "127.0.0.1:7202", parse(t, step, args+" -peer-listen 127.0.0.1:7202").PeerListen)
}

func TestTheQueueOfANodeHasTheSizeThatItsFlagsSay(t *testing.T) {
	loop := newHost(parse(t, Failover("test", "", 0, store.Open), "-queue-bytes 99 -queue-wait 3s")).loop
	require.Equal(t, 99, loop.Room)
	require.Equal(t, 3*time.Second, loop.Wait)
}

func TestEachNodeHasADirectoryOfItsOwn(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	step := Step{Name: "test"}
	first, second := &Flags{ID: 1}, &Flags{ID: 2}
	for _, f := range []*Flags{first, second} {
		_, err := step.directory(f, discard)
		require.NoError(t, err)
		require.DirExists(t, f.Dir)
		require.True(t, strings.HasPrefix(f.Dir, home), f.Dir)
	}
	require.NotEqual(t, first.Dir, second.Dir)
}

func TestTheMembersAreListedAsTheyComeAndGo(t *testing.T) {
	absent, err := net.Listen("tcp", "127.0.0.1:0") // a learner that never answers
	require.NoError(t, err)
	defer absent.Close()
	handler := serve(t, Failover("test", "", 0, store.Open), "-new").Wrap(http.NotFoundHandler())
	ask := func(method, path, body string) string {
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest(method, path, strings.NewReader(body)))
		return answer.Body.String()
	}

	const voter = `"counts":true,"id":"n1"`
	require.Eventually(t, func() bool { return strings.Contains(ask("GET", "/members", ""), voter) }, 10*time.Second, time.Millisecond)
	ask("POST", "/members", `{"id": 4, "peer": "`+absent.Addr().String()+`", "voter": true}`)
	require.Contains(t, ask("GET", "/members", ""), `"counts":false,"id":"n4"`, "it has not caught up")

	ask("DELETE", "/members/4", "")
	require.Contains(t, ask("GET", "/members", ""), voter)
	require.NotContains(t, ask("GET", "/members", ""), "n4")
}
