package scenario

import (
	"slices"
	"time"

	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/internal/yours/script"
	"zeyrho/harness/internal/yours/wiretap"
	"zeyrho/harness/real"
)

// scriptLab is a script.Lab whose groups are clusters of a run.
type scriptLab struct {
	r         *Run
	cutsPower bool
}

func (l *scriptLab) Now() int64           { return l.r.rec.Now() }
func (l *scriptLab) Slack() time.Duration { return l.r.adapter.startSlack() }
func (l *scriptLab) CutsPower() bool      { return l.cutsPower }
func (l *scriptLab) Gap(what string)      { l.r.recordGap(what) }

func (l *scriptLab) Start(specs ...script.Spec) (started []script.Cluster) {
	var nodes []*serverProc
	for _, spec := range specs {
		c := l.newCluster(spec)
		for _, id := range c.group.Except(spec.Down...) {
			nodes = append(nodes, c.node(id))
		}
		started = append(started, scriptCluster{c.rewire()})
	}
	l.r.startTogether(nodes)
	return started
}

// newCluster sets up the nodes of a group, and starts none.
func (l *scriptLab) newCluster(spec script.Spec) *cluster {
	group, env := topology.NewGroup(spec.Name, spec.Nodes), spec.Env
	if spec.Members > 0 {
		group.Members = group.Members[:spec.Members]
		env = append(slices.Clone(env), group.MembersVariable())
	}
	c := newCluster(l.r, group)
	for _, n := range c.nodes {
		n.env = env
		switch {
		case spec.Members > 0:
			n.peerConfig = l.r.adapter.setUpPeers(c, n.id)
		case spec.Nodes > 1:
			n.peerConfig = c.linkThrough(nil, n.id)
		}
	}
	return c
}

// startTogether starts nodes side by side, unless the store cannot bear that.
func (r *Run) startTogether(nodes []*serverProc) {
	inTurn := r.runner.isDisabled(cause.ConcurrentStarts)
	for _, n := range nodes {
		n.launch("")
		if inTurn {
			n.cluster.awaitReady(n.id)
		}
	}
	for _, n := range nodes {
		if !inTurn {
			n.cluster.awaitReady(n.id)
		}
	}
}

// scriptCluster is a script.Cluster.
type scriptCluster struct{ wiring }

func (s scriptCluster) Addr(node int) string   { return s.c.node(node).addr }
func (s scriptCluster) Kill(node int)          { s.c.node(node).kill() }
func (s scriptCluster) DiskUse(node int) int64 { return s.c.r.sizeOf(s.c.node(node).dir) }

func (s scriptCluster) Start(ids ...int) {
	var nodes []*serverProc
	for _, id := range ids {
		nodes = append(nodes, s.c.node(id))
	}
	s.c.r.startTogether(nodes)
}

func (s scriptCluster) DelayReplies(by time.Duration) {
	for _, link := range s.c.links {
		link.Delay(real.ToClient, by)
	}
}

func (s scriptCluster) Tap() *wiretap.Network { return s.c.tap() }

// SetLinks cuts before it repairs, so that there is no moment in which both the old links and the new are open.
func (s scriptCluster) SetLinks(isOpen func(from, to int) bool) {
	for link := range s.c.links {
		if !isOpen(link.from, link.to) {
			s.cutOnce(link)
		}
	}
	for link := range s.c.links {
		if isOpen(link.from, link.to) {
			s.repair(link)
		}
	}
}
