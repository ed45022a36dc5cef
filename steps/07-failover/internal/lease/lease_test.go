package lease_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

const tick = 50 * time.Millisecond

// The flags with which the nodes are started.
var (
	long  = store.Config{Timeout: 10 * time.Second, Lease: 9 * time.Second}
	short = store.Config{Lease: 400 * time.Millisecond}
	none  = store.Config{}
)

// cluster is three voters, each with flags of its own. n1 leads.
type cluster struct {
	*script.World
	t     *testing.T
	flags []store.Config
}

func newCluster(t *testing.T, n1, n2, n3 store.Config) *cluster {
	w := &cluster{t: t, flags: []store.Config{n1, n2, n3}}
	w.World = script.New(3, script.Recipe{Open: w.open})
	require.NoError(t, w.StartAll())
	w.run(time.Second)
	require.True(t, w.Members[0].Leads)
	return w
}

func (w *cluster) open(m *script.Member, first bool) (*script.Node, error) {
	c := w.flags[m.ID-1]
	c.Self, c.Peers = m.ID, m.Others()
	if first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(c, m, m.Disk)
	if err != nil {
		return nil, err
	}
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard}, nil
}

func (w *cluster) run(d time.Duration) {
	for end := w.Now + d; w.Now < end; {
		w.Pass(tick)
		w.Stabilize()
	}
}

// restart cuts the power of these nodes and starts them with other flags.
func (w *cluster) restart(flags store.Config, ids ...node.ID) {
	for _, id := range ids {
		w.flags[id-1] = flags
		w.do("power-loss", id.String())
		w.do("restart", id.String())
	}
}

func (w *cluster) do(words ...string) {
	require.NoError(w.t, w.Do(script.Line{World: w.World, Words: words}))
}

// readsAlone reports whether n1 answers a read without hearing from any other node.
func (w *cluster) readsAlone() (answered bool) {
	w.Turn(w.Members[0], replication.Read{
		Level: replication.Leader,
		View:  func(*machine.Machine) { answered = true },
		Reply: func(replication.ReadResult) {},
	})
	return answered
}

// cutLeader cuts n1 off until another node leads, and returns for how long n1 went on answering
// reads. It must never do so once it has been replaced.
func (w *cluster) cutLeader() (lasted time.Duration) {
	w.do("cut", "n1")
	began := w.Now
	for !slices.ContainsFunc(w.Members[1:], func(m *script.Member) bool { return m.Leads }) {
		require.Less(w.t, w.Now-began, time.Minute, "nobody is elected")
		w.run(tick)
		if w.readsAlone() {
			lasted = w.Now - began
		}
	}
	require.False(w.t, w.readsAlone(), "n1 answers a read although another node leads")
	return lasted
}

func TestALeaseLastsAsLongAsAQuorumGrants(t *testing.T) {
	for name, c := range map[string]struct {
		n1, n2, n3 store.Config
		want       time.Duration
	}{
		"all alike":                  {long, long, long, long.Lease},
		"one follower is enough":     {long, none, long, long.Lease},
		"the followers grant less":   {long, short, none, short.Lease},
		"the followers grant none":   {long, none, none, 0},
		"the leader wants less":      {short, long, long, short.Lease},
		"the leader wants no leases": {none, long, long, 0},
	} {
		t.Run(name, func(t *testing.T) {
			lasted := newCluster(t, c.n1, c.n2, c.n3).cutLeader()
			require.LessOrEqual(t, lasted, c.want)
			require.GreaterOrEqual(t, lasted, c.want-tick)
		})
	}
}

func TestAGrantSurvivesRestartsWithAShorterTimeout(t *testing.T) {
	w := newCluster(t, long, long, long)
	w.restart(none, 2, 3)
	w.run(time.Second)
	w.restart(none, 2, 3)
	require.Greater(t, w.cutLeader(), 7*time.Second)
}

// n2 has granted no lease, so it soon asks for votes. Only n3's refusal protects n1's lease.
func TestARestartedNodeRefusesItsVoteWhileItsGrantLasts(t *testing.T) {
	w := newCluster(t, long, none, long)
	w.restart(none, 3)
	require.Greater(t, w.cutLeader(), 7*time.Second)
}

func TestRestartedNodesDoNotAllAskWhenTheirGrantsEnd(t *testing.T) {
	w := newCluster(t, long, long, long)
	w.do("kill", "n1")
	w.restart(none, 2, 3)

	w.Pass(long.Timeout)
	require.NotContains(t, w.Text.String(), "vote for me", "their random waits begin only now")
	w.run(time.Second)
	require.NotNil(t, w.Leader())
}

func TestAMistypedTimeoutBindsNoLongerThanTheLeaseNeeds(t *testing.T) {
	slip := store.Config{Timeout: 500 * time.Minute, Lease: 3 * time.Second}
	w := newCluster(t, slip, slip, slip)
	w.restart(none, 2, 3)

	began := w.Now
	require.Greater(t, w.cutLeader(), 2*time.Second, "the lease still holds")
	require.GreaterOrEqual(t, w.Now-began, 2*slip.Lease, "the clocks may have drifted")
	require.Less(t, w.Now-began, 2*slip.Lease+time.Second)
}

func TestAPromiseEndsWhenItHasRunOut(t *testing.T) {
	w := newCluster(t, long, long, long)
	w.restart(none, 2, 3)
	w.run(long.Timeout + tick)
	w.restart(none, 2, 3)

	began := w.Now
	require.Zero(t, w.cutLeader())
	require.Less(t, w.Now-began, 2*time.Second, "the new timeout applies")
}

func TestAGrantBindsANodeThatIsRestartedUnderAControlPlane(t *testing.T) {
	const plane = 4
	w := newCluster(t, long, long, long)
	w.restart(store.Config{NewElector: controlplane.Agents(controlplane.Config{ID: plane})}, 2)
	n2 := w.Members[1]
	order := controlplane.Order{Term: n2.Term.Next(2), Lead: true, Disk: n2.HardState.Disk}

	w.Turn(n2, node.Message{From: plane, To: 2, Body: order})
	require.Less(t, n2.Term, order.Term)

	w.Now += long.Timeout + tick
	w.Turn(n2, node.Message{From: plane, To: 2, Body: order})
	require.Equal(t, order.Term, n2.Term)
}

func TestAGrantIsForOneTerm(t *testing.T) {
	w := newCluster(t, long, none, none)
	n1, n2 := w.Members[0], w.Members[1]
	w.Pass(50 * time.Millisecond)
	heartbeat, _ := w.Take(1, 2, false)
	leader := heartbeat.Header.(guard.AppendHeader).Process
	reply := replication.AppendEntriesReply{Term: 0, Success: true, At: n2.Log.Last(), Sent: w.Now}
	header := guard.ReplyHeader{ClusterID: n2.Log.ClusterID, Disk: n2.Replica.Disk, Echo: leader, Lease: long.Lease}

	w.Turn(n1, node.Message{From: 2, To: 1, Body: reply, Header: header})
	require.Zero(t, w.cutLeader())
}
