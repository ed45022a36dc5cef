package clustersim

import (
	"slices"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/steps/05-replication/replication"
)

// start starts all nodes and checks that the store is empty.
func (w *world) start() {
	w.setLimits()
	if small := limits.Values(w.plan.Limits); len(small) > 0 {
		w.event(small.Event())
	}
	for _, g := range w.groups {
		for _, h := range g.all {
			if !h.absent {
				h.start(h.id == 1)
			}
		}
	}
	newClient(w, -1).ask(history.Op{Kind: history.Scan}, replication.Leader, 0, w.warmUp)
}

// warmUp starts the clients.
func (w *world) warmUp() {
	w.rec.Phase("warm-up")
	for i := range w.plan.Work.Clients {
		c := newClient(w, i)
		w.clients = append(w.clients, c)
		c.next()
	}
	w.after(w.plan.Times.WarmUp.time(), w.faults)
}

// faults schedules the plan's faults.
func (w *world) faults() {
	w.rec.Phase("faults")
	w.begun, w.rush = w.now, true
	w.setLimits()
	for i := range w.plan.Faults {
		f := &w.plan.Faults[i]
		g := w.groups[f.Draw>>20%uint64(len(w.groups))]
		w.after(f.At.time(), func() { g.schedule(f) })
	}
	w.after(w.plan.Times.Faults.time(), w.heal)
}

// heal undoes the faults and gives the cluster time to settle.
func (w *world) heal() {
	w.rec.Phase("heal")
	w.tell("all faults are healed")
	w.healed, w.rush = true, false
	w.setLimits()
	w.checkLeaderStays()
	for _, g := range w.groups {
		g.undoFaults()
	}
	w.blocked(map[string]time.Duration{})
	w.after(w.plan.Times.Settle.time(), w.live)
}

// live lets the clients carry on in a world where nothing is broken.
func (w *world) live() {
	if w.plan.Operator == atShell && w.elects {
		if w.lacksQuorum() { // only the last resort is left
			w.forceNew()
			w.after(forcedStart+sceneLimit, w.live)
			return
		}
		w.endStrangers()
	}
	w.rec.Phase("liveness")
	w.after(w.plan.Times.Live.time(), w.drain)
}

// drain lets the clients begin nothing more.
func (w *world) drain() {
	w.checkJoinersCatchUp()
	w.judgeLiveness()
	for _, c := range w.clients {
		c.stop = true
	}
	if w.plan.Operator == AtLast {
		w.attend()
	}
	w.quiet()
}

// quiet waits until all clients have their answers, and then reads every key once more.
func (w *world) quiet() {
	if slices.ContainsFunc(w.clients, func(c *client) bool { return c.call != nil || c.playing }) {
		w.after(10*time.Millisecond, w.quiet)
		return
	}
	w.rec.Phase("quiet")
	w.quieted = w.now
	w.tell("all keys are read")
	w.look(newClient(w, -2), w.keys())
}

func (w *world) look(c *client, keys []string) {
	if len(keys) == 0 {
		w.agree()
		return
	}
	c.ask(history.Op{Kind: history.Get, Key: keys[0]}, replication.Leader, 0, func() { w.look(c, keys[1:]) })
}

// agree waits until all nodes have applied the same entries, and then compares them.
func (w *world) agree() {
	level := !slices.ContainsFunc(w.groups, func(g *world) bool { return !g.level() })
	if !level && w.now < w.quieted+agreement {
		w.after(10*time.Millisecond, w.agree)
		return
	}
	for _, h := range w.running() {
		w.event(h.position())
	}
	if level {
		for _, g := range w.groups {
			g.invariants.compare()
		}
		w.costs()
	}
	w.scan(newClient(w, -3), w.running())
}

// scan asks every node for everything.
func (w *world) scan(c *client, hosts []*host) {
	if len(hosts) == 0 {
		w.sweep(func() { w.rest(max(w.now, w.jobsEnd) + calming) })
		return
	}
	c.at = hosts[0]
	c.ask(history.Op{Kind: history.Scan}, replication.Stale, 0, func() { w.scan(c, hosts[1:]) })
}

const agreement = 5 * time.Second

// level reports whether every remaining node has applied the leader's whole log.
func (w *world) level() bool {
	l := w.leader()
	return l != nil && !slices.ContainsFunc(w.hosts, func(h *host) bool {
		return !h.gone && !h.absent && (h.process == nil || h.process.applied() != last(l))
	})
}
