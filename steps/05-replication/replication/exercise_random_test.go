package replication_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// chaos is three nodes to which anything may happen, and what must still be true of them.
type chaos struct {
	*script.World
	t       *testing.T
	rng     *rand.Rand
	acks    int
	careful bool // the operator promotes only a node that has every acknowledged write

	entries   map[node.Position]content // every entry seen so far, with its predecessor
	held      map[node.Position][3]bool
	committed map[uint64]node.Position
	acked     node.Position // the last of them
}

func TestWhateverHappens(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 5))
			c := &chaos{
				t: t, rng: rng, acks: 1 + rng.IntN(3), careful: seed%2 == 0,
				entries: map[node.Position]content{}, held: map[node.Position][3]bool{}, committed: map[uint64]node.Position{},
			}
			if c.careful { // with one disk, there may be no such node
				c.acks = max(c.acks, 2)
			}
			c.World = cluster05.New(3, c.acks)
			c.Gather = time.Duration(seed%3) * 5 * time.Millisecond
			defer func() {
				if text := c.Text.String(); t.Failed() {
					t.Logf("… %s", text[max(0, len(text)-4000):])
				}
			}()
			require.NoError(t, c.StartAll())
			for range 300 {
				c.event(c.Members[rng.IntN(3)])
				c.check()
			}
			c.calm()
		})
	}
}

func (c *chaos) event(m *script.Member) {
	switch what := c.rng.IntN(100); {
	case m.Node == nil:
		if what < 30 {
			require.NoError(c.t, c.Start(m, false))
		}
	case what < 12:
		c.Turn(m, c.write(), c.write())
	case what < 25:
		c.Turn(m, c.write())
	case what < 35:
		c.read(m)
	case what < 75:
		c.deliver()
	case what < 85:
		c.Pass(50 * time.Millisecond)
	case what < 90:
		m.Disk.DieAt(1 + c.rng.IntN(6))
	case what < 92:
		m.Disk.Fill(c.rng.IntN(2) == 0)
	case what < 94:
		c.Cuts = [][2]node.ID{{m.ID, node.ID(1 + c.rng.IntN(3))}} // a link to itself means no cut
	case what < 100 && !c.careful:
		c.Turn(m, c.Promote(m))
	case what < 96:
		c.replaceLeader()
	}
	for _, m := range c.Members {
		if m.Failed != nil { // the power failed during a turn
			c.Stop(m, []script.Fate{script.Lost, script.Kept, script.Torn}[c.rng.IntN(3)])
			m.Failed = nil
		}
	}
}

// deliver lets messages arrive: in any order, some never, some twice, some together.
func (c *chaos) deliver() {
	var some []node.Message
	for range min(1+c.rng.IntN(3), len(c.InFlight)) {
		i, fate := c.rng.IntN(len(c.InFlight)), c.rng.IntN(10)
		if m := c.InFlight[i]; fate > 0 && (len(some) == 0 || some[0].To == m.To) {
			some = append(some, m)
		}
		if fate < 9 {
			c.InFlight = slices.Delete(c.InFlight, i, i+1)
		}
	}
	if len(some) > 0 {
		c.Arrive(some...)
	}
}

func (c *chaos) write() replication.Write {
	key, value := fmt.Sprint("k", c.rng.IntN(5)), fmt.Append(nil, c.rng.Uint32())
	return replication.Write{Request: machine.Request{Command: kv.Put(key, value)}, Reply: func(r replication.Result) {
		if r.Err != nil {
			return
		}
		disks := 0
		for i, m := range c.Members {
			if c.held[r.At][i] || m.Node != nil && m.Log.Has(r.At) && m.Log.Synced() >= r.At.Index {
				disks++
			}
		}
		require.GreaterOrEqual(c.t, disks, c.acks, "%v was acknowledged", r.At)
		if c.acked.Before(r.At) {
			c.acked = r.At
		}
	}}
}

func (c *chaos) read(m *script.Member) {
	acked := c.acked
	c.Turn(m, replication.Read{
		Level: replication.Leader, Deadline: c.Now + time.Second, View: func(*machine.Machine) {},
		Reply: func(s replication.ReadResult) {
			if c.careful && s.Err == nil {
				require.GreaterOrEqual(c.t, s.At.Index, acked.Index, "a read at the leader has missed a write")
			}
		},
	})
}

// replaceLeader does what a careful operator does. It stops the leader, if there is one. Of the
// other nodes, which must all be up, it promotes the node whose log is the most up to date.
func (c *chaos) replaceLeader() {
	var old *script.Member
	var others []*script.Member
	for _, m := range c.Members {
		if m.Node == nil {
			return
		}
		if m.Disk.Faults = nil; m.Leads {
			old = m
		} else {
			others = append(others, m)
		}
	}
	if len(others) == 1 {
		return // a leader that was replaced does not know it yet
	}
	if old != nil {
		c.Stop(old, script.Lost)
	}
	c.Cuts, c.InFlight = nil, nil
	c.promoteLongest(others)
}

// promoteLongest promotes the node whose log is the most up to date.
func (c *chaos) promoteLongest(some []*script.Member) {
	best := some[0]
	for _, m := range some {
		if best.Log.Last().Before(m.Log.Last()) {
			best = m
		}
	}
	c.Turn(best, c.Promote(best))
	c.Settle()
}

// check checks the invariants of Replica and Log.
func (c *chaos) check() {
	for i, m := range c.Members {
		if m.Node == nil {
			continue
		}
		require.LessOrEqual(c.t, m.LastApplied, m.CommitIndex)
		require.LessOrEqual(c.t, m.CommitIndex, m.Log.Last().Index)
		log, err := m.Log.From(1, 1<<30)
		require.NoError(c.t, err)
		before := node.Position{}
		for _, e := range log {
			is := content{string(e.Record), before}
			if was, ok := c.entries[e.Position]; ok && was != is {
				c.t.Fatalf("%v is not the same everywhere: %q after %v, and %q after %v", e.Position, was.record, was.after, is.record, is.after)
			}
			c.entries[e.Position] = is
			held := c.held[e.Position]
			held[i] = true
			c.held[e.Position], before = held, e.Position
			if e.Index <= m.CommitIndex && c.careful {
				if was, ok := c.committed[e.Index]; ok && was != e.Position {
					c.t.Fatalf("what was committed has changed: %v was, and now %v is", was, e.Position)
				}
				c.committed[e.Index] = e.Position
			}
		}
		if m.LastApplied > 0 {
			all := kv.Range{Limit: 10}
			require.Equal(c.t, replay(c.t, log[:m.LastApplied]).Scan(all), m.Machine.Scan(all))
		}
	}
}

// replay returns what a log adds up to.
func replay(t *testing.T, log []node.Entry) *machine.Machine {
	s, err := machine.ReadSettings(log[0].Record)
	require.NoError(t, err)
	m := machine.New(s, kv.NewMap())
	for _, e := range log[1:] {
		if len(e.Record) > 0 {
			q, err := machine.ReadRequest(e.Record)
			require.NoError(t, err)
			m.Apply(e.Index, q)
		}
	}
	return m
}

// calm ends all faults. Every node must then catch up with the leader, and a write must succeed.
func (c *chaos) calm() {
	c.Cuts = nil
	for _, m := range c.Members {
		m.Disk.Faults = nil
		m.Disk.Fill(false)
		if m.Node == nil {
			require.NoError(c.t, c.Start(m, false))
		}
	}
	c.Settle()
	if !slices.ContainsFunc(c.Members, func(m *script.Member) bool { return m.Leads }) {
		c.promoteLongest(c.Members) // the leader has lost the end of its log
	}
	leader := c.Members[c.Members[0].Term.Leader()-1]
	c.Turn(leader, c.write())
	c.Settle()
	c.check()
	require.Equal(c.t, leader.Log.Last(), c.acked)
	for _, m := range c.Members {
		require.Equal(c.t, c.acked, m.Log.At(m.LastApplied))
	}
}

// content is the record at a position, and the position before it.
type content struct {
	record string
	after  node.Position
}
