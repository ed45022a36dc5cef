package store_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/07-failover/store"
)

// skewed is three nodes, of which n1 leads. Each clock is ahead until its node is restarted.
type skewed struct {
	*script.World
	t     *testing.T
	ahead time.Duration
	lease time.Duration
}

// skewedEnv is a node's world with a clock that is ahead.
type skewedEnv struct {
	*script.Member
	ahead time.Duration
}

func (e skewedEnv) Now() time.Duration { return e.Member.Now() + e.ahead }

func newSkewed(t *testing.T, ahead, lease time.Duration) *skewed {
	w := &skewed{t: t, ahead: ahead, lease: lease}
	w.World = script.New(3, script.Recipe{Open: w.open})
	require.NoError(t, w.StartAll())
	w.ahead = 0
	w.run(time.Second)
	return w
}

func (w *skewed) open(m *script.Member, first bool) (*script.Node, error) {
	c := store.Config{Self: m.ID, Peers: m.Others(), Lease: w.lease}
	if first {
		c.New = &machine.Settings{Sessions: 10}
	}
	n, err := store.Open(c, skewedEnv{m, w.ahead}, m.Disk)
	if err != nil {
		return nil, err
	}
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: n.Election().Promote}, nil
}

func (w *skewed) run(d time.Duration) {
	for end := w.Now + d; w.Now < end; {
		w.Pass(50 * time.Millisecond)
		w.Stabilize()
	}
}

func (w *skewed) restart(m *script.Member) {
	w.Stop(m, script.Kept)
	require.NoError(w.t, w.Start(m, false))
}

// take takes the newest message from one node to another off the network.
func (w *skewed) take(from, to node.ID) node.Message {
	m, ok := w.Take(from, to, true)
	require.True(w.t, ok, "no message from %v to %v", from, to)
	return m
}

// read begins a linearizable read of "seat". Its answer is added to heard.
func (w *skewed) read(m *script.Member, heard *[]string) {
	w.Turn(m, replication.Read{
		Level:    reads.Linearizable,
		Deadline: m.Env.Now() + time.Second,
		View:     func(m *machine.Machine) { *heard = append(*heard, string(m.Get("seat").Value)) },
		Reply:    func(replication.ReadResult) {},
	})
}

func TestAFollowerIgnoresTheReadIndexOfItsPreviousProcess(t *testing.T) {
	for _, ahead := range []time.Duration{60 * time.Millisecond, 2 * time.Second, time.Hour} {
		w := newSkewed(t, ahead, 400*time.Millisecond)
		n1, n3 := w.Members[0], w.Members[2]
		w.read(n3, new([]string))
		w.Arrive(w.take(3, 1))
		late := w.take(1, 3)
		require.IsType(t, reads.ReadIndexReply{}, late.Body)

		w.restart(n3)
		w.run(50 * time.Millisecond)
		w.Cuts = [][2]node.ID{{1, 3}}
		w.Turn(n1, w.Write(n1, machine.Request{Command: kv.Put("seat", []byte("Alice"))}))
		w.Stabilize()
		require.True(t, n1.Machine.Get("seat").Version > 0, "the put was not committed")

		var heard []string
		w.read(n3, &heard)
		w.Cuts = nil
		w.Now += 20 * time.Millisecond // a clock that was only a little ahead has now passed the late answer's time
		w.Arrive(late)
		w.run(time.Second)
		require.Equal(t, []string{"Alice"}, heard, "the clock was set back by %v", ahead)
	}
}

// A heartbeat of n1's previous process reaches n2 when n1 leads again. n2's refusal is late too: it
// arrives when n1 is cut off, just as n1's clock shows the time of that heartbeat again.
func TestALeaderIgnoresTheAnswerToItsPreviousProcess(t *testing.T) {
	const ahead = 10 * time.Second

	for name, lease := range map[string]time.Duration{"no lease": 0, "lease": 400 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			w := newSkewed(t, ahead, lease)
			n1 := w.Members[0]
			w.Pass(50 * time.Millisecond)
			heartbeat := w.take(1, 2)
			sent := heartbeat.Body.(replication.AppendEntries).Sent

			w.restart(n1)
			w.Cuts = [][2]node.ID{{2, 3}, {3, 2}, {2, 1}, {3, 1}}
			w.run(2 * time.Second)
			w.Cuts = nil
			w.Turn(n1, w.Promote(n1))
			w.run(100 * time.Millisecond)
			require.True(t, n1.Leads)

			w.Arrive(heartbeat)
			refusal := w.take(2, 1)
			ack := refusal.Body.(replication.AppendEntriesReply)
			require.Zero(t, ack.Sent, "the leader would take this for a fresh answer")

			w.run(sent - w.Now - 500*time.Millisecond)
			w.Cuts = [][2]node.ID{{1, 0}, {0, 1}}
			w.run(450 * time.Millisecond)
			require.True(t, n1.Leads)

			var heard []string
			w.Now = sent - 10*time.Millisecond
			w.read(n1, &heard)
			w.Now = sent
			w.Turn(n1, refusal)
			require.Empty(t, heard, "nobody has followed n1 since the read arrived, and its lease has run out")
		})
	}
}
