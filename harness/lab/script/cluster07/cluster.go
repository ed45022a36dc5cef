// Package cluster07 opens nodes of step 07 for a script, with a stopped clock.
package cluster07

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/lab/plainraft"
	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/07-failover/pace"
	"zeyrho/steps/07-failover/store"
)

// Usage gives the verbs that this step adds to script.Line's.
const Usage = `
cluster [nodes=NODES] [lease=TIME] [batch=NUMBER] [cold]
    start again with new nodes, of which n1 leads; batch limits the bytes of entries in a message
cluster [nodes=NODES] [raft=plain] [batch=NUMBER] [cold]
    the same, without pre-vote, check quorum, leader stickiness or handover
cluster [nodes=NODES] [mode=any|longest|leases] [cold]
    the same, and one more node is their control plane
timeout NODE
    time passes until it asks for votes, and no other node takes a turn;
    in plain Raft its timer runs out at once, and no time passes
stop-clock NODE
    its clock stops until it is restarted
promote NODE [unsynced]
    in this step, only a request: the node asks for votes
elect NODE
    it is a candidate until it wins; only its requests and the votes arrive;
    in plain Raft it tries once
retire NODE [unsynced]
    it prepares to be stopped, and hands over
join [ID]
    one more node starts, which is not a member yet
add|learn|remove NODE ID [unsynced]
    an operator asks NODE to make ID a voter or a learner, or to remove it
`

// Begin returns the world that the verb "cluster" asks for.
func Begin(d script.Line) *script.World {
	if d.Value("mode") != "" {
		return BeginWithPlane(d)
	}
	lease, _ := time.ParseDuration(d.Value("lease")) // without a lease it is 0
	w := New(d.Nodes(), store.Config{Lease: lease})
	w.isPlain = d.Value("raft") == "plain"
	w.batch = d.Number("batch")
	return w.World
}

// Cluster is a world of this step's nodes.
type Cluster struct {
	*script.World
	config store.Config // shared by all nodes; open fills in the rest
	Nodes  map[node.ID]*store.Node
	said   map[node.ID]string // the list of members last printed for each node

	voters   map[node.ID]*voter
	clocks   map[node.ID]*clock
	requests int // how many requests for a vote the nodes have sent
	batch    int // each node's Replication.Batch; 0 means the usual size

	isPlain bool // whether the nodes run plain Raft: see plain.go
}

// New returns n nodes that have not been started. All of them use c.
func New(n int, c store.Config) *Cluster {
	w := &Cluster{config: c, Nodes: map[node.ID]*store.Node{}, said: map[node.ID]string{}, clocks: map[node.ID]*clock{}}
	w.voters = map[node.ID]*voter{}
	change := changeMembers(w.Nodes)
	w.World = script.New(n, script.Recipe{
		Usage: Usage, Open: w.open, Hide: isPace, Changed: w.changed, Status: w.who, Lanes: w.lanes, Role: w.role,
		Verbs: map[string]func(script.Line, *script.Member) error{
			"join": script.Join, "add": change, "learn": change, "remove": change, "retire": w.retire,
			"elect": w.elect, "timeout": w.timeout, "stop-clock": w.stopClock,
		},
	})
	return w
}

func isPace(m node.Message) bool {
	_, is := m.Body.(pace.Pace)
	return is
}

// fixedJitter is a node's source of random numbers. However often the node draws, it waits the same
// time before every election, so n3 is the first candidate and then n2. But no number comes twice,
// because disks are told apart by these numbers.
type fixedJitter struct{ drawn, timeout, more uint64 }

func (p *fixedJitter) Uint64() uint64 {
	p.drawn++
	return p.drawn*p.timeout + p.more
}

func (w *Cluster) open(m *script.Member, first bool) (*script.Node, error) {
	if w.Nodes[m.ID] == nil {
		more := []time.Duration{450, 400, 200, 100, 300}[m.ID%5] * time.Millisecond
		m.Random = rand.New(&fixedJitter{uint64(m.ID) << 20, uint64(defaultTimeout), uint64(more)})
	}
	c := w.config
	if c.Self, c.Peers = m.ID, m.Others(); first {
		c.New = &machine.Settings{Sessions: 10}
	}
	if w.isPlain {
		c = plainraft.Configure(c)
	}
	w.clocks[m.ID] = &clock{Env: m}
	n, err := store.Open(c, w.clocks[m.ID], m.Disk)
	if err != nil {
		return nil, err
	}
	n.Catchup.Replication.Batch = cmp.Or(w.batch, n.Catchup.Replication.Batch)
	w.voters[m.ID] = newVoter(w, n, c.Timeout)
	n.Modules = append(n.Modules, outgoing{w, n.Out, w.voters[m.ID]})
	w.Nodes[m.ID], w.said[m.ID] = n, ""
	if w.isPlain {
		n.Modules = slices.Insert(n.Modules, 0, node.Module(timerHold{w.World, n.Replica, w.plainElector(m).Timer}))
	}
	return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Promote: n.Elector.Promote}, nil
}

// changed prints m's list of members, if that has changed.
func (w *Cluster) changed(m *script.Member) {
	if now := w.who(m); now != w.said[m.ID] && !sandbox.Is(w.World) {
		w.said[m.ID] = now
		w.Say("%v: %s", m.ID, now)
	}
}

// who describes the members as m knows them, or returns "" until it knows a voter.
func (w *Cluster) who(m *script.Member) string {
	members := w.Nodes[m.ID].Members.All()
	if !slices.ContainsFunc(members, func(member snapshot.Member) bool { return member.Disk != 0 }) {
		return ""
	}
	return catchup.DescribeMembers(members)
}

// changeMembers returns the verb behind "add", "learn" and "remove".
func changeMembers(nodes map[node.ID]*store.Node) func(script.Line, *script.Member) error {
	return func(s script.Line, leader *script.Member) error {
		id, err := node.ParseID(s.Word(2))
		if err != nil {
			return err
		}
		if nodes[leader.ID] == nil {
			return fmt.Errorf("%v is not a running server", leader.ID)
		}
		member := snapshot.Member{ID: id, Peer: fmt.Sprintf("host%d:1", id), Voter: s.Word(0) == "add"}
		c := catchup.Change{Member: member, Gone: s.Word(0) == "remove"}
		return s.Begin(leader, s.Call(leader, s.Word(0)+" "+id.String(), func() error { return nodes[leader.ID].Members.Change(c) }))
	}
}

func (w *Cluster) retire(s script.Line, m *script.Member) error {
	if w.isPlain {
		return plainraft.ErrNoHandover
	}
	return s.Begin(m, func() { w.Nodes[m.ID].Election().Retire(func() { w.Say("%v: is safe to stop", m.ID) }) })
}
