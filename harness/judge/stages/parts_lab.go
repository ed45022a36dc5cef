package stages

import (
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/util/slicesx"
)

// scriptLab is a testbed.Lab whose groups are clusters of a run.
type scriptLab struct {
	r *rig.Run
}

func (l *scriptLab) Now() int64                 { return l.r.Rec.Now() }
func (l *scriptLab) Slack() time.Duration       { return l.r.Slack() }
func (l *scriptLab) CutsPower() bool            { return adapterOf(l.r).cutsPower() }
func (l *scriptLab) FailPowerFromNowOn()        { adapterOf(l.r).failPowerFromNowOn() }
func (l *scriptLab) Requests() *curl.Log        { return l.r.Requests }
func (l *scriptLab) RecordUntested(what string) { recordUntested(l.r, what) }

func (l *scriptLab) RecordPairs(possible int, missed []string) {
	for _, e := range pairwise.Events(possible, missed) {
		l.r.Rec.Event(e)
	}
}

func (l *scriptLab) Start(specs ...testbed.Spec) (started []testbed.Processes) {
	var nodes []*rig.Server
	for _, spec := range specs {
		c := l.newCluster(spec)
		nodes = append(nodes, slicesx.Map(c.Group.Except(spec.Down...), c.Node)...)
		started = append(started, scriptProcesses{rewire(c)})
	}
	adapterOf(l.r).startTogether(nodes)
	return started
}

// newCluster sets up the nodes of a group, and starts none.
func (l *scriptLab) newCluster(spec testbed.Spec) *rig.Cluster {
	group, env := topology.NewGroup(spec.Name, spec.Nodes), spec.Env
	if spec.Members > 0 {
		group.Members = group.Members[:spec.Members]
		env = append(slices.Clone(env), group.MembersVariable())
	}
	a := adapterOf(l.r)
	c := a.run.NewCluster(group)
	for _, n := range c.Nodes {
		stateOf(n).Env = env
	}
	if spec.Members > 0 {
		a.linkWatched(c)
	} else {
		linkThrough(c, nil)
	}
	return c
}

// scriptProcesses is a testbed.Processes.
type scriptProcesses struct{ wiring }

func (s scriptProcesses) Addr(node int) string   { return s.c.Node(node).Addr }
func (s scriptProcesses) Kill(node int)          { s.c.Node(node).Kill() }
func (s scriptProcesses) DiskUse(node int) int64 { return s.c.R.SizeOf(s.c.Node(node).Dir) }

func (s scriptProcesses) Erase(node int) {
	dir := s.c.Node(node).Dir
	s.c.R.Must(errors.Join(os.RemoveAll(dir), power.Forget(dir)))
}

func (s scriptProcesses) Start(ids ...int) {
	adapterOf(s.c.R).startTogether(slicesx.Map(ids, s.c.Node))
}

func (s scriptProcesses) DelayReplies(by time.Duration) {
	for _, link := range s.c.Links {
		link.Delay(real.ToClient, by)
	}
}

func (s scriptProcesses) SetEnv(env []string) {
	for _, n := range s.c.Nodes {
		stateOf(n).Env = env
	}
}

func (s scriptProcesses) Hub(nodes []int, write func(node int)) (hub int, found bool) {
	return leaderByTraffic(s.c, nodes, write)
}

func (s scriptProcesses) Tap() *wiretap.Network { return tap(s.c) }

func (s scriptProcesses) SetLinks(isOpen func(from, to int) bool) {
	all := slices.Collect(maps.Keys(s.c.Links))
	s.cutOnly(slices.DeleteFunc(all, func(link rig.NodeLink) bool { return isOpen(link.From, link.To) }))
}
