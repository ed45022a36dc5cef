package wasmsim

import (
	"fmt"
	"slices"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Every run ends in the same way, whatever its seed, part or challenge. A store may look right for as long as
// one node has the truth in its memory, so the power fails everywhere. Then the clients look at everything again.

// runLastRestart begins when all other work is done.
func (w *simulation) runLastRestart() {
	w.rec.Phase(check.Quiet)
	w.writeLoad()
	w.restartAndLook()
	if w.job.sendsEveryForm() {
		w.writeEveryForm()
		if w.job.Stage >= firstTxnStage {
			w.inviteWriteSkew()
		}
		w.restartAndLook()
	}
}

// restartAndLook cuts the power everywhere. Then the clients read, repeat their last writes, and write again.
func (w *simulation) restartAndLook() {
	w.restartEverywhere()

	sessions := slices.DeleteFunc(slices.Clone(w.clients.all), func(c *client) bool { return c.sessionless })
	reader := sessions[:1]
	w.awaitClients(reader, (*client).readEverything)
	w.awaitClients(sessions, (*client).repeatLastWrite)
	w.awaitClients(sessions, (*client).writeAgain)
	w.awaitClients(reader, func(c *client, done func()) { c.scan(keyPrefix, "", 0, func(history.Op) { done() }) })
}

// writeLoad writes the values that the draws have kept for the end.
func (w *simulation) writeLoad() {
	sizes := w.plan.loadSizes()
	if sizes == nil {
		return
	}
	for _, n := range w.nodes {
		n.start()
	}
	w.runFor(settleTime)

	writer := w.clients.all[:1]
	for _, size := range sizes {
		w.awaitClients(writer, func(c *client, done func()) { c.writeUntilAcked(padded("long", size), done) })
	}
	if w.plan.has(muchData) && !w.ended { // so that it all goes into a snapshot
		writer[0].targetNode.sendWrites(backlog, func() {})
		w.runFor(settleTime)
	}
}

// restartEverywhere cuts the power of all nodes, and starts those that were running.
func (w *simulation) restartEverywhere() {
	if w.ended {
		return
	}
	w.faultsInjected++
	rng := w.rngFor("last restart")
	running := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n.process == nil })
	for _, n := range running {
		n.cutPower("", n.drawLostWrites(rng))
	}
	for _, n := range running {
		w.scheduleAfter(0, n.start)
	}
}

// awaitClients has each of some clients do a piece of work, and ends the run unless all call done in time.
func (w *simulation) awaitClients(some []*client, work func(c *client, done func())) {
	if w.ended {
		return
	}
	since, busy := w.now, len(some)
	for _, c := range some {
		work(c, func() { busy-- })
	}
	if !w.await(recoveryLimit, func() bool { return busy == 0 }) && !w.ended {
		w.reportStall(fmt.Sprintf("since %.3f s, a quorum is running and connected, but for %v clients have not been served", since.Seconds(), recoveryLimit))
	}
}

// readEverything reads the keys and the accounts, and then lists whatever else the store has.
func (c *client) readEverything(done func()) {
	c.readAll(c.simulation.plan.keys, func() { c.scanAll("", done) })
}

// scanAll lists all keys that follow after, in pages of the store's own size.
func (c *client) scanAll(after string, done func()) {
	c.scan("", after, 0, func(page history.Op) {
		if page.More && len(page.Items) > 0 {
			c.scanAll(page.Items[len(page.Items)-1].Key, done)
			return
		}
		done()
	})
}

// repeatLastWrite sends the last write of the client's session once more. It must get its first answer.
func (c *client) repeatLastWrite(done func()) {
	first, cmd := c.lastWrite, c.lastCommand
	if cmd.Seq == 0 {
		done()
		return
	}
	c.sendOnce(cmd, func(r result) {
		if r.Status >= 500 {
			c.repeatLastWrite(done)
			return
		}
		again, ok := c.answerOf(first, r)
		if ok && (again.Status != first.Status || again.Version != first.Version) {
			c.simulation.reportViolation(cause.SessionsChecker, "at %.3f s, after a restart, %s got write %d of the session %s again and answered %q with version %d. The first answer was %q with version %d. A repeated write must get its first answer, and change nothing",
				c.simulation.now.Seconds(), again.Node, cmd.Seq, cmd.Session, again.Status, again.Version, first.Status, first.Version)
		}
		done()
	})
}

// writeAgain shows whether the session goes on, and whether versions still grow.
func (c *client) writeAgain(done func()) {
	c.write(history.Op{Kind: history.Put, Key: pick(c.rng, c.simulation.plan.keys...), Value: c.newValue()}, func(history.Op) { done() })
}
