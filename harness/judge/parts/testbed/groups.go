package testbed

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/util/slicesx"
)

// Lab runs the reader's program. A method that starts a node ends the calling goroutine if it cannot.
type Lab interface {
	// Start starts groups side by side, and returns when their nodes listen.
	Start(...Spec) []Processes
	// Now returns the nanoseconds since the run began.
	Now() int64
	// Slack is the extra time that a store gets because it is slow to start.
	Slack() time.Duration
	// CutsPower reports whether a kill is a power failure.
	CutsPower() bool
	// FailPowerFromNowOn makes every later kill a power failure, if this machine can do that.
	FailPowerFromNowOn()
	// Requests returns the log for the clients' requests, or nil.
	Requests() *curl.Log
	// RecordUntested records that a part of the test cannot be run against this store.
	RecordUntested(what string)
	// RecordPairs records the results of pairwise.Table.Count.
	RecordPairs(possible int, missed []string)
}

// Spec describes a group to start.
type Spec struct {
	Name  string
	Nodes int
	Env   []string // further variables for each node

	// Members, unless 0, is how many nodes are members at first. The messages of such a group are watched.
	Members int
	// Down lists the nodes that are not started yet.
	Down []int
}

// Processes controls the nodes of one group, and the links between them. Nodes are numbered from 1.
type Processes interface {
	// Addr returns the address at which a node listens, or listened last.
	Addr(node int) string
	Kill(node int)
	// Start starts nodes that are down, side by side.
	Start(nodes ...int)
	// Erase removes the files of a node that is down.
	Erase(node int)
	// DelayReplies makes every reply between nodes take longer, until it is called with 0.
	DelayReplies(time.Duration)
	// DiskUse returns the size of a node's files.
	DiskUse(node int) int64
	// SetLinks lets a node's requests, and their replies, reach another node only if isOpen says so.
	SetLinks(isOpen func(from, to int) bool)
	// SetEnv replaces the further variables of each node, from its next start on.
	SetEnv(env []string)
	// Hub calls write for each of nodes, and returns the one through which their traffic went, if one stands out.
	Hub(nodes []int, write func(node int)) (hub int, found bool)
	// Tap returns the relays that read the nodes' messages, or nil.
	Tap() *wiretap.Network
}

// Group is a running group of nodes.
type Group struct {
	Spec
	processes Processes
	leader    atomic.Int64 // see Leader

	mu    sync.Mutex
	addrs map[int]string // of the running nodes
}

// Start starts groups side by side, and waits until each has a leader.
func (s *Script) Start(specs ...Spec) (groups []*Group) {
	for i, processes := range s.lab.Start(specs...) {
		g := &Group{Spec: specs[i], processes: processes, addrs: map[int]string{}}
		g.leader.Store(1)
		g.noteStarted(g.Except(g.Down...))
		groups = append(groups, g)
	}
	s.groups = append(s.groups, groups...)
	for _, g := range groups {
		s.AwaitLeader(g)
	}
	if do := s.beforePlot; do != nil {
		s.beforePlot = nil
		do()
	}
	return groups
}

// BeforePlot makes the first Start call do, once its groups have leaders.
func (s *Script) BeforePlot(do func()) { s.beforePlot = do }

// AwaitLeader waits until a node of g can commit, and returns that node. It may be a follower that forwards,
// so aim a fault with FindLeader.
func (s *Script) AwaitLeader(g *Group) int {
	s.Omit(s.Ask(g, OpenSession()).Line)
	return g.Leader()
}

// All returns the numbers of the group's nodes.
func (g *Group) All() []int { return g.Except() }

// Except returns all nodes but the given ones.
func (g *Group) Except(some ...int) []int { return topology.Group{Nodes: g.Nodes}.Except(some...) }

// Leader returns the node that last gave a definite answer, or was last found to lead.
func (g *Group) Leader() int { return int(g.leader.Load()) }

// Addr returns a node's address, or "" if it is down.
func (g *Group) Addr(node int) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.addrs[node]
}

// DelayReplies is Processes.DelayReplies. Whatever the leader appends meanwhile takes that long to commit.
func (g *Group) DelayReplies(by time.Duration) { g.processes.DelayReplies(by) }

// DiskUse returns the size of a node's files.
func (g *Group) DiskUse(node int) int64 { return g.processes.DiskUse(node) }

// SetEnv replaces the variables of g's Spec. Each node gets them at its next start, and keeps its files.
func (g *Group) SetEnv(env ...string) {
	g.Env = env
	g.processes.SetEnv(env)
}

func (g *Group) hasVariable(name string) bool {
	return slices.ContainsFunc(g.Env, func(variable string) bool { return strings.HasPrefix(variable, name+"=") })
}

// NameOf returns what the narrative calls some of the group's nodes.
func (g *Group) NameOf(nodes ...int) string {
	if g.Name != "" && len(nodes) == g.Nodes {
		return g.Name
	}
	names := slicesx.Map(nodes, func(node int) string { return strings.TrimPrefix(fmt.Sprintf("%s.n%d", g.Name, node), ".") })
	return strings.Join(names, ", ")
}

func (g *Group) noteStarted(nodes []int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, node := range nodes {
		g.addrs[node] = g.processes.Addr(node)
	}
}

// Kill ends some nodes of g.
func (s *Script) Kill(g *Group, nodes ...int) {
	if s.Over() {
		return
	}
	if s.lab.CutsPower() {
		s.Note(g.NameOf(nodes...), "the power fails")
	} else {
		s.Note(g.NameOf(nodes...), "kill -9")
	}
	for _, node := range nodes {
		g.mu.Lock()
		delete(g.addrs, node)
		g.mu.Unlock()
		g.processes.Kill(node)
	}
}

// Revive starts nodes of g that are down, with whatever is left on their disks.
func (s *Script) Revive(g *Group, nodes ...int) {
	if s.Over() {
		return
	}
	s.Note(g.NameOf(nodes...), "started")
	g.processes.Start(nodes...)
	g.noteStarted(nodes)
}

// RestartNodes kills some nodes of g, and starts them again.
func (s *Script) RestartNodes(g *Group, nodes ...int) {
	s.Kill(g, nodes...)
	s.Revive(g, nodes...)
}

// Restart kills every node of some groups, and starts them again.
func (s *Script) Restart(groups ...*Group) {
	for _, g := range groups {
		s.Kill(g, g.All()...)
	}
	for _, g := range groups {
		s.Revive(g, g.All()...)
	}
}

// ForceSnapshot writes a key until the files of every running node of g have shrunk, because it has cut its log. It gives
// up after more writes than stage 06 lets a log keep. Then it records an untested part, unless the nodes left are idle.
func (s *Script) ForceSnapshot(g *Group, key string) { s.ForceSnapshotAmong(g, g.All(), key) }

// ForceSnapshotAmong is ForceSnapshot for some nodes, one of which has served the last request.
func (s *Script) ForceSnapshotAmong(g *Group, nodes []int, key string) {
	const writers, smallRounds, largeRounds, large = 8, 32, 80, 8 << 10
	sizes, hasCut, hasGrown := map[int]int64{}, map[int]bool{}, map[int]bool{}
	writes := 0
	for round := 0; round < smallRounds+largeRounds && !s.Over(); round++ {
		value := "x"
		if round >= smallRounds {
			value = strings.Repeat("x", large)
		}
		AtOnce(writers, func(int) { s.Omit(s.Ask(g, Put(key, value).Harmless()).Line) })
		writes += writers

		done := true
		for _, node := range nodes {
			size := g.processes.DiskUse(node)
			hasGrown[node] = hasGrown[node] || round >= smallRounds && size > sizes[node]
			hasCut[node] = hasCut[node] || size < sizes[node]
			sizes[node] = size
			done = done && (hasCut[node] || g.Addr(node) == "")
		}
		if done {
			s.Note(g.NameOf(nodes...), "takes a snapshot, after %d writes of another key", writes)
			return
		}
	}
	s.Note(g.NameOf(nodes...), "gets %d writes of another key, more than stage 06 lets a log keep", writes)
	anyHasCut := slices.ContainsFunc(nodes, func(node int) bool { return hasCut[node] })
	if !anyHasCut || slices.ContainsFunc(nodes, func(node int) bool { return hasGrown[node] && !hasCut[node] }) {
		s.RecordUntested("the files of a node never shrank, so the judge cannot tell whether it has taken a snapshot")
	}
}
