package clustersim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix/recipe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A fault may damage a node in silence: a follower that could no longer vote, a disk from which no
// process could start. While the leader is well and clients write, nothing needs that state, and
// later writes may even repair it. So a run that has kept every promise gets a second act, in which
// nobody writes:
//
//  1. The leader is taken away, with as many others as the cluster can spare. The rest must have a
//     leader and answer reads of every level.
//  2. Those nodes start again from their disks. Now all nodes must answer such reads.

// secondAct is the name of that phase, and of its promise.
const secondAct = "second act"

// sceneLimit is how long each of the two scenes may take: ten election timeouts.
const sceneLimit = 10 * electionTimeout

// act is the second act of one group.
type act struct {
	w    *world
	seen node.Position // the last entry that was applied before it
	want contents      // what every node held then
	away []*host
	end  func()
}

// probe is a read that a node must answer.
type probe struct {
	host  *host
	level replication.Level
	asked bool  // whether an answer is outstanding
	err   error // what was wrong with the last answer
	done  bool
}

// playSecondAct runs the events of the second act. If every promise is kept, the run's narrative and its
// counts stay those of the first act: a scenario must meet its Needs by itself.
func (w *world) playSecondAct() {
	narrative, events, coverage := len(w.narrative), len(w.events), maps.Clone(w.coverage)
	playing := len(w.groups)
	w.tell("the second act begins: nodes are stopped and restarted, with no writes")
	w.event(history.Event{Kind: history.Phase, Text: secondAct})
	for _, g := range w.groups {
		g.over = true // the operator has gone home
		g.net.links = [len(g.net.links)][len(g.net.links)]link{}
		a := &act{w: g, end: func() { playing-- }}
		a.begin(w.now + sceneLimit)
	}

	w.runUntil(func() bool { return playing == 0 })
	if w.failure == nil {
		w.narrative, w.events = w.narrative[:narrative], w.events[:events]
	}
	w.coverage = coverage
}

// begin waits until the nodes are level, and takes some of them away.
func (a *act) begin(deadline time.Duration) {
	w := a.w
	if !w.level() {
		if w.now > deadline {
			w.fail(secondAct, "nobody writes, but the nodes do not apply the same entries. %s", w.standstill())
		}
		w.after(10*ms, func() { a.begin(deadline) })
		return
	}

	l := w.leader()
	a.seen, a.want = last(l), contentsOf(l.process.Machine)
	voters, spare := w.voters(l)
	a.away = voters[:max(spare, 1)]
	for _, h := range a.away {
		w.crash(h, h.disk.Clone(), &Fault{Kind: Power}, "")
	}
	if spare < 1 {
		a.comeBack()
		return
	}

	if !w.elects {
		w.appoint(voters[spare])
	}
	a.demand(a.comeBack)
}

// voters returns the running voters, their leader l first, and how many of them a quorum can spare.
func (w *world) voters(l *host) (voters []*host, spare int) {
	for _, h := range w.members(l) {
		switch {
		case h == l:
			voters = slices.Insert(voters, 0, h)
		case w.elects && w.invariants.isVoter(h, l), !w.elects && !h.learns():
			voters = append(voters, h)
		}
	}

	if !w.elects {
		return voters, min(len(voters)-w.plan.Acks, (w.plan.Nodes-1)/2)
	}
	_, quorum := w.invariants.votes(l, 0)
	return voters, len(voters) - quorum
}

// members returns the running nodes that belong to the cluster, according to the log of h.
func (w *world) members(h *host) []*host {
	who := w.invariants.who(h)
	return slicesx.Filter(w.hosts, func(other *host) bool { return other.process != nil && !other.gone && (!w.elects || who.has(other.id)) })
}

func (a *act) comeBack() {
	for _, h := range a.away {
		a.w.restart(h)
	}
	a.demand(a.end)
}

// demand asks every running member for a read of each level, until all have answered. Then it calls
// then.
func (a *act) demand(then func()) {
	w, levels := a.w, recipe.Levels(a.w.plan.Column)
	var probes []*probe
	for _, h := range w.members(a.away[0]) {
		for _, level := range levels {
			probes = append(probes, &probe{host: h, level: level, err: replication.ErrNotYet})
		}
	}
	a.poll(probes, w.now+sceneLimit, then)
}

func (a *act) poll(probes []*probe, deadline time.Duration, then func()) {
	probes = slices.DeleteFunc(probes, func(p *probe) bool { return p.done || p.host.gone })
	switch {
	case len(probes) == 0:
		then()
	case a.w.now > deadline:
		p := probes[0]
		a.w.fail(secondAct, "%s, the cluster has not recovered within %v. %s A read with -read %s at %v fails: %v",
			a.scene(), sceneLimit, a.w.standstill(), p.level, p.host.id, p.err)
	default:
		for _, p := range probes {
			a.ask(p)
		}
		a.w.after(50*ms, func() { a.poll(probes, deadline, then) })
	}
}

// ask hands a node the read of p, unless it still has it.
func (a *act) ask(p *probe) {
	h := p.host
	if p.asked || h.process == nil {
		return
	}

	p.asked = true
	var differ string
	look := func(m *machine.Machine) { differ = contentsOf(m).against(a.want) }
	reply := func(s replication.ReadResult) {
		p.asked, p.err = false, s.Err
		l := a.w.leader()
		switch {
		case s.Err != nil:
			p.done = p.level == replication.Leader && l != nil && l != h && s.Err == replication.NotLeader(l.id)
		case differ == "":
			p.done = true
		case p.level == replication.Stale && s.At.Index < a.seen.Index: // it may lag, but not for long
			p.err = fmt.Errorf("it shows the log only up to %v", s.At)
		default:
			a.w.fail(secondAct, "%s, %v answers a read with -read %s with data that differs from what all nodes had before: %s", a.scene(), h.id, p.level, differ)
		}
	}
	until := h.clock.at(a.w.now) + time.Second
	h.hand(replication.Read{Level: p.level, Seen: a.seen, Deadline: until, View: look, Reply: reply})
}

// scene says where in the act the world is.
func (a *act) scene() string {
	names := slicesx.Map(a.away, func(h *host) string { return h.name })
	where := "back"
	if a.away[0].process == nil {
		where = "away"
	}
	return fmt.Sprintf("after the last write, with %s %s", strings.Join(names, " and "), where)
}
