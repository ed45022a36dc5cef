package clustersim

import (
	"errors"
	"time"

	"zeyrho/harness/matrix/audit"
	"zeyrho/harness/matrix/recipe"
	"zeyrho/harness/rig/feature"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
)

// process is a running node. The control plane has none of a recipe's modules.
type process struct {
	*recipe.Node
	auditor *audit.Auditor

	out   node.Outbox // the current turn's output
	began time.Duration
	state node.HardState // the state on the disk
	first uint64         // the first entry of the log on the disk
}

// handle is the first half of a turn. It reports whether there is anything to sync.
func (p *process) handle(batch []any) (dirty bool) {
	p.began = p.Env.Now()
	p.out = p.Handle(batch)
	return p.HardState != p.state || p.Log.First() != p.first || p.Log.Synced() < p.Log.Last().Index
}

// sync is the second half.
func (p *process) sync() error {
	err := p.Sync()
	p.state, p.first = p.HardState, p.Log.First()
	return err
}

// wake returns when the next turn begins, if nothing arrives.
func (p *process) wake() time.Duration {
	if p.LastApplied < p.CommitIndex {
		return p.began
	}
	return p.began + 10*time.Millisecond
}

// applied returns the node's applied position, leaving out the work of an unfinished turn: nobody
// has heard of that yet.
func (p *process) applied() node.Position { return p.Log.At(min(p.LastApplied, p.Log.Synced())) }

func (p *process) role() string {
	switch {
	case p.Replication == nil:
		return "control plane"
	case p.Leads:
		return "leader"
	case p.Replication.Heard() > 0:
		return "follower"
	}
	return "starting"
}

// Columns returns the matrix columns that can be simulated, in order.
func Columns() []string { return feature.Cluster.Columns() }

// openProcess opens a node, or the control plane, under plan p. If fresh is set, the node begins a
// new cluster.
func openProcess(id node.ID, p *Plan, fresh bool, env node.Env, d disk.Disk) (*process, error) {
	if feature.ControlPlane.In(p.Column) && id == p.control().ID {
		n, err := controlplane.Open(p.control(), env, d)
		return &process{Node: &recipe.Node{Node: n}, auditor: new(audit.Auditor)}, err
	}
	n, err := recipe.Open(p.Column, p.config(id, fresh, env), env, d)
	if err != nil {
		return nil, err
	}
	return &process{Node: n, auditor: audit.New(n)}, nil
}

// change changes the members. Only the leader can.
func (p *process) change(c catchup.Change) error {
	switch {
	case p.Failover != nil:
		return p.Failover.Members.Change(c)
	case p.Catchup != nil:
		return p.Catchup.Add(c.Member)
	}
	return errors.New("in step 05 the flags fix the members")
}

// handOver lets another node lead. The nodes must elect.
func (p *process) handOver() error { return p.Failover.Elector.Transfer() }

// config returns a node's settings under this plan.
func (p *Plan) config(id node.ID, fresh bool, env node.Env) recipe.Config {
	c := recipe.Config{
		Self: id, SegmentSize: p.Segment, Acks: p.Acks, Timeout: p.Timeout.time(), Lease: p.Lease.time(), Plane: p.control(),
		Catchup: catchup.Config{Every: p.Snapshot, Keep: uint64(p.Keep)}, PlainRaft: p.Raft == Plain,
	}
	if fresh {
		c.New = &machine.Settings{Sessions: 100}
	}
	for peer := node.ID(1); int(peer) <= p.Nodes; peer++ {
		if peer != id {
			c.Peers = append(c.Peers, peer)
		}
	}
	if !feature.Failover.In(p.Column) {
		c.Catchup.Join = int(id) > p.Nodes
	} else if e, ok := env.(interface{ Table(node.ID, string) }); ok {
		c.Catchup.SetPeerAddress = e.Table
	}
	return c
}

// control returns what the plane and its agents have in common.
func (p *Plan) control() controlplane.Config {
	return controlplane.Config{ID: node.ID(p.Nodes + p.Learners + 1), Mode: p.Stage}
}
