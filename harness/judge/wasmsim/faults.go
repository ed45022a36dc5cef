package wasmsim

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/rig/history"
)

type faultKind int

const (
	kill                 faultKind = iota
	powerFails                     // one node loses power
	powerFailsAtDisk               // one node loses power just before one of its next operations on the disk
	tornWrite                      // one node loses power just after its next write that spans sectors
	powerFailsEverywhere           // all nodes lose power
	pause
	partition       // one node from most of the others
	partitionOneWay // likewise, but only what it sends, or only what it gets
	isolate         // one node from all others, until another leads
	delayMessages   // what is sent to one node is held back for a while
	holdGoroutines  // some goroutines of one node stop for a while

	powerFailsInOperation // one node loses power within the operation that it has just begun, and is examined
	stallSyncs            // the syncs of one node do not finish for a while
	splitVote             // the requests for votes in one term are lost, so it gets several candidates
	deposeBetweenLocks    // a leader is cut off, and goroutines that lock again wait until another leads

	askForChange // the operator asks for other members
)

func (w *simulation) scheduleFaults() {
	for _, f := range w.plan.faults {
		if f.trigger == "" {
			w.scheduleAfter(f.at, func() { w.injectFault(f, nil) })
		}
	}
}

// fireTrigger sets off the faults that have waited for this trigger. It returns how long they hold up
// goroutines of n.
func (w *simulation) fireTrigger(on trigger, n *node) (held time.Duration) {
	w.triggerCounts[on]++
	for _, f := range w.plan.faults {
		switch {
		case f.trigger != on || f.nthTrigger != w.triggerCounts[on]:
		case f.at == atOnce:
			w.injectFault(f, n)
		default:
			w.scheduleAfter(f.at, func() { w.injectFault(f, n) })
			held = max(held, f.duration)
		}
	}
	return held
}

// injectFault carries out a fault. If the victim is nil, it draws one; half of the time that is the leader.
func (w *simulation) injectFault(f fault, victim *node) {
	if w.healed {
		return
	}
	w.faultsInjected++
	rng := w.rngFor(fmt.Sprint("fault ", f.number))
	drawn, atLeader := pick(rng, w.nodes...), rng.IntN(2) == 0
	switch {
	case victim != nil:
	case atLeader && w.network.leader != nil:
		victim = w.network.leader
	default:
		victim = drawn
	}

	if f.kind != holdGoroutines && f.kind != askForChange {
		w.replayOldRequests(victim, w.rngFor(fmt.Sprint("echo ", f.number))) // another name would change what each seed does
	}
	w.strike(f, victim, rng)
}

// strike does to the victim what a fault's kind stands for.
func (w *simulation) strike(f fault, victim *node, rng *rand.Rand) {
	switch f.kind {
	case askForChange:
		w.operator.askAtRandom(victim, rng)
	case holdGoroutines:
		if h := victim.goroutineHold; !h.betweenLocks || h.until <= w.now {
			victim.startGoroutineHold(f.duration, rng)
		}
	case deposeBetweenLocks:
		victim.deposeBetweenLocks(rng)
	case stallSyncs:
		victim.stallSyncs(rng)
	case splitVote:
		w.network.splitTerm = victim.term
		victim.recordFault(fmt.Sprintf("all requests for votes in term %d are lost", victim.term))
	case powerFailsInOperation:
		const mostCalls = 10 // enough to replace two files
		calls := 1 + rng.IntN(mostCalls+1)
		if f.trigger == onInstalling && rng.IntN(2) == 0 { // only its reply binds a node to a snapshot
			calls = math.MaxInt
		}
		victim.pendingPowerCut = &pendingPowerCut{calls: calls, inOperation: true, silence: f.trigger != onVoting, rng: rng}
	case kill:
		victim.kill()
		victim.restartSoon(rng)
	case powerFails:
		victim.cutPower("", victim.drawSurvivingWrites(rng))
		victim.restartSoon(rng)
	case powerFailsAtDisk:
		victim.pendingPowerCut = &pendingPowerCut{calls: 1 + rng.IntN(12), rng: rng}
	case tornWrite:
		victim.pendingPowerCut = &pendingPowerCut{onTornWrite: true, rng: rng}
	case powerFailsEverywhere:
		for _, n := range w.nodes {
			n.cutPower("", n.drawSurvivingWrites(rng))
			n.restartSoon(rng)
		}
	case pause:
		victim.pause(randomBetween(rng, 100*time.Millisecond, 1500*time.Millisecond))
	case isolate:
		w.isolate(victim, rng)
		w.fireTrigger(onPartition, victim)
	default:
		w.disturbLinks(f.kind, victim, rng)
		w.fireTrigger(onPartition, victim)
	}
}

func (n *node) recordFault(text string) {
	n.simulation.rec.Event(history.Event{Kind: history.Fault, Node: n.name, Text: text})
}

// kill ends the node's process. Its unsynced writes can still be lost.
func (n *node) kill() {
	if n.stop() {
		n.recordFault("kill -9")
		n.simulation.rec.Event(history.Event{Kind: history.Exit, Node: n.name, Text: "is down"})
	}
}

func (n *node) restartSoon(rng *rand.Rand) {
	w := n.simulation
	down := pick(rng, 5*time.Millisecond, 300*time.Millisecond, 2*time.Second)
	if len(w.nodes) == 1 { // nothing happens while it is down
		down = 5 * time.Millisecond
	}
	w.scheduleAfter(randomBetween(rng, 0, down), func() {
		if !w.healed {
			n.start()
		}
	})
}

func (n *node) pause(d time.Duration) {
	if n.process == nil {
		return
	}
	w := n.simulation
	n.pausedUntil = max(n.pausedUntil, w.now+d)
	if w.watch != nil && n.goroutinesHeldUntil > w.now { // its goroutines are let go after the pause
		w.watch.SlowUntil(n.id, int64(n.pausedUntil))
	}
	w.scheduleAfter(d, w.rec.Lasting(history.Event{Kind: history.Fault, Node: n.name, Text: fmt.Sprint("paused for ", d.Round(time.Millisecond))}))
}

// disturbLinks cuts or holds up most of the links of a node.
func (w *simulation) disturbLinks(kind faultKind, n *node, rng *rand.Rand) {
	disturb, duration := w.cutLink, randomBetween(rng, 300*time.Millisecond, 2500*time.Millisecond)
	if kind == delayMessages { // the given rpc waits for a second
		disturb, duration = w.delayLink, randomBetween(rng, 500*time.Millisecond, 950*time.Millisecond)
	}
	outwards := rng.IntN(2) == 0

	for _, other := range w.nodes {
		if other == n || rng.IntN(5) == 0 {
			continue
		}
		if kind == partition || kind == partitionOneWay && outwards {
			disturb(n, other, duration)
		}
		if kind != partitionOneWay || !outwards {
			disturb(other, n, duration)
		}
	}
}

// cutLink cuts a link for d, or until the faults end.
func (w *simulation) cutLink(from, to *node, d time.Duration) {
	d = min(d, faultPhaseDuration-w.now)
	l := w.link(from, to)
	l.cutUntil = max(l.cutUntil, w.now+d)
	w.scheduleAfter(d, w.recordCut(from, to))
}

// delayLink holds the messages on a link back for d, or until the faults end.
func (w *simulation) delayLink(from, to *node, d time.Duration) {
	d = min(d, faultPhaseDuration-w.now)
	w.link(from, to).delayedUntil = w.now + d
	w.scheduleAfter(d, w.rec.Lasting(history.Event{Kind: history.Fault, Node: from.name, To: to.name, Text: "messages are held back"}))
}

// isolate cuts all links of a leader until a little after the next election, however long the store takes
// for that.
func (w *simulation) isolate(n *node, rng *rand.Rand) {
	until := min(w.now+4*time.Second, faultPhaseDuration)
	for _, other := range w.otherNodes(n) {
		for _, ends := range [][2]*node{{n, other}, {other, n}} {
			l := w.link(ends[0], ends[1])
			l.isolations++
			over := w.recordCut(ends[0], ends[1])
			reconnect := sync.OnceFunc(func() {
				l.isolations--
				over()
			})
			w.scheduleAfter(until-w.now, reconnect)
			w.network.pendingReconnects = append(w.network.pendingReconnects, reconnect)
		}
	}
	w.network.reconnectDelay = randomBetween(rng, 0, 400*time.Millisecond)
}

// endIsolations is called when a node has been elected.
func (w *simulation) endIsolations() {
	for _, reconnect := range w.network.pendingReconnects {
		w.scheduleAfter(w.network.reconnectDelay, reconnect)
	}
	w.network.pendingReconnects = nil
}

// heal ends the faults. A state that was damaged in silence shows only when it is needed, so the store may
// then have to do without some of its nodes.
func (w *simulation) heal() {
	w.healed = true
	w.rec.Phase("liveness")

	running := slices.Clone(w.nodes)
	if w.plan.minorityDown {
		rng := w.rngFor("minority")
		for range (len(w.nodes) - 1) / 2 {
			i := rng.IntN(len(running))
			if w.job.Stage < firstElectionStage { // node 1 is the only leader that there can be
				i = 1 + rng.IntN(len(running)-1)
			}
			running[i].kill()
			running[i].recordFault("it stays down; the others are a quorum")
			running = slices.Delete(running, i, i+1)
		}
	}
	for _, n := range running {
		n.pendingPowerCut = nil
		n.start()
	}
}

// replaceLeader does what a person does in stages 05 and 06 when the leader is lost for good: all nodes start
// again from the disk of the follower that has got furthest.
func (w *simulation) replaceLeader() {
	successor := slices.MaxFunc(w.nodes[1:], func(a, b *node) int { return w.network.acked[a.id] - w.network.acked[b.id] })
	for _, n := range w.nodes {
		n.stop()
	}
	w.nodes[0].recordFault(fmt.Sprintf("the leader is destroyed; all nodes start again with a copy of %s's disk", successor.name))
	w.network.generation++
	w.watch = nil

	disk, folders := successor.disk, successor.folders
	for _, n := range w.nodes {
		n.disk, n.folders = disk.Clone(), maps.Clone(folders)
	}
	for _, n := range w.nodes {
		n.start()
	}
}
