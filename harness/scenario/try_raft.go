package scenario

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/guide"
	"zeyrho/harness/internal/yours/raftwatch"
)

// Each scenario in this file stages the one coincidence in which a classic mistake in Raft shows.
// It steers elections by deciding whose log is ahead, and which messages arrive: see try_staging.go.

// scriptedCell returns a cell that runs script on a cluster whose nodes all have the same log. moment is what
// the script brings about.
func scriptedCell(moment string, script func(c *cluster, names []string)) []Cell {
	run := func(r *Run) {
		c, names := r.cluster(), keys(4)
		r.load("warm-up", 1, overwriteKeys(len(names), 0))
		c.requireTraffic()
		c.watchWrites()
		c.findLeader()
		r.sleep(100 * time.Millisecond) // wait for the slower follower
		r.rec.Phase("faults")
		script(c, names)
		c.recordGapIfUnreadable(moment)
		r.checkAfterHealing(3, names...)
	}
	return []Cell{{Run: run, Checkers: []check.Checker{check.Durable, linearizable, check.Versions, answeredWithoutFaults, livenessChecker(3)}}}
}

// readAndWriteAt has a client that knows only the given nodes read and then write every key.
func (c *cluster) readAndWriteAt(names []string, among ...int) {
	c.r.load("faults", 1, func(w *worker) {
		w.knownNodes = among
		for _, k := range names {
			w.get(k)
			w.put(k, w.value(), nil)
		}
	})
}

func forgottenVoteQuestion() Scenario {
	cells := scriptedCell("a node was asked for its vote twice in one term", voteTwice)
	cells[0].power = true // a vote that was not synced is forgotten, too
	return Scenario{
		Name:     "forgotten-vote",
		Question: "A node is killed as soon as it has voted: does it vote again, for a different candidate?",
		Cells:    cells,
		Hints:    guide.Hints{Rule: "A node must remember that it voted, and for whom. Before it answers, write the term and the vote to a file and call SYNC."},
	}
}

// voteTwice has one node vote for a candidate. Before it hears from the winner again, it is killed.
// When it has restarted, the old leader asks for its vote in the very same term. If it gets the
// vote, there are two leaders, whose logs look alike but differ.
func voteTwice(c *cluster, names []string) {
	r, old := c.r, c.leader
	net := c.rewire()
	given := c.killVoter(net)
	first, voter := given.candidate, given.voter

	missed := c.watchForMessage(func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		inThatTerm := m.Kind == raftwatch.RequestVote && m.Term == given.term
		stoppedEarly := m.Kind == raftwatch.PreVote && !reply.Success
		return m.From == old && m.To == voter && reply.Term <= given.term && (inThatTerm || stoppedEarly)
	})
	c.startWhenAsked(vote{candidate: old, voter: voter, term: given.term}, 1)
	c.awaitLeader(first)
	if missed() {
		c.recordMissedMoment("the voter is asked again while it is still in the term of its vote")
	}
	c.readAndWriteAt(names, old, voter)

	r.note(nodeName(first), "clients ask it, and it reaches the voter again")
	net.connectOnly(first, voter)
	c.readAndWriteAt(names, first, voter)
	net.heal()
}

func staleLogQuestion() Scenario {
	return Scenario{
		Name:     "stale-log",
		Question: "A deposed leader has the longest log, and its successor dies: does the right node take over?",
		Cells:    scriptedCell("the node with the longest log asked for a vote", outgrowSuccessor),
		Hints:    guide.Hints{Rule: "A node may vote only for a log that is at least as up to date as its own. Compare the terms of the last entries first; the length counts only if they are equal. A node must also refuse entries from a leader of an earlier term."},
	}
}

// outgrowSuccessor ends with two nodes: one has the longer log, the other the later one. The node
// with the longer log asks first.
func outgrowSuccessor(c *cluster, names []string) {
	r, old := c.r, c.leader
	a, b := c.followers()
	r.recordFault(nodeName(old), "the leader is cut off, and gets writes that it cannot commit")
	net := c.rewire()
	net.connectOnly(a, b)
	var writers sync.WaitGroup
	for _, key := range keys(40)[len(names):] {
		writers.Go(func() { c.putAt(old, key, "in vain") })
	}
	writers.Wait()
	c.awaitNewLeader()
	var copied atomic.Int64 // how far the successor has copied its log
	missed := c.watchForMessage(func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		if m.FromLeader() && reply.Success && len(m.Entries) > 0 {
			copied.Store(int64(m.End().Index))
		}
		return m.From == old && !m.FromLeader() && int64(m.Last.Index) > copied.Load()
	})
	c.readAndWriteAt(names, a, b)

	successor := c.leader
	survivor := a + b - successor
	r.recordFault(nodeName(successor), "kill -9 of the new leader; the old one reaches "+nodeName(survivor)+" again")
	c.kill()
	c.awaitLaterTerm(old, survivor, net.heal)

	r.recordFault(nodeName(old), "kill -9 of the other two, and restart")
	c.killAll()
	c.startWhenAsked(c.nextVote(survivor, old), 2) // in its second election at the latest, its term is new
	c.awaitLeader()
	if missed() {
		r.recordGap("the deposed leader took too few writes to have the longest log")
	}
	r.readBack(names...)
	c.start(successor)
}

func lateMessageQuestion() Scenario {
	return Scenario{
		Name:     "late-message",
		Question: "A message from the leader is overtaken by later ones, and arrives last: does the follower keep what it has acknowledged?",
		Cells:    scriptedCell("entries were overtaken", overtakeMessage),
		Hints:    guide.Hints{Rule: "Messages may arrive out of order. A follower may truncate its log only at a conflicting entry (same index, different term), never just because a message is shorter than its log."},
	}
}

// overtakeMessage delivers an old message after the leader has died, so that nobody can repair the
// damage that it may do. No other node has the writes that overtook it.
func overtakeMessage(c *cluster, names []string) {
	const large = 2000 // more than a heartbeat
	r, old := c.r, c.leader
	follower, third := c.followers()
	r.recordFault(nodeName(third), "kill -9")
	c.node(third).kill()

	r.recordFault(nodeName(old), "one of its messages to "+nodeName(follower)+" is held back")
	deliver := c.holdBackEntries(nodeLink{old, follower}, large)
	r.load("faults", 1, func(w *worker) {
		w.knownNodes = []int{old, follower}
		if w.put("large", check.MakeValue(w.n, 1, large), nil).Outcome != history.OK {
			c.recordMissedMoment("a later message overtakes the one that is held back")
		}
		overwriteKeys(len(names), 0)(w)
	})

	r.recordFault(nodeName(old), "kill -9 of the leader; then its message arrives, and "+nodeName(third)+" is restarted")
	c.kill()
	deliver()
	c.start(third)
	c.awaitLeader()
	r.readBack(names...)
	c.start(old)
}

func figure8Question() Scenario {
	return Scenario{
		Name:     "figure-8",
		Question: "A leader copies an entry of an earlier term to a quorum, and is replaced: has it applied an entry that is overwritten?",
		Cells:    scriptedCell("an entry of an earlier term reached a quorum", overwriteOnQuorum),
		Hints:    guide.Hints{Rule: "An entry of an earlier term can be overwritten even if a quorum has it (figure 8 of the Raft paper). A leader may commit by counting only an entry of its own term. A follower must also compare terms, not just indexes, and drop the entries that conflict."},
	}
}

// overwriteOnQuorum plays figure 8 of the Raft paper with three nodes. The first leader's entry x
// reaches a quorum in a later term and is still overwritten by the second leader's y. A node that
// took x for committed has applied it in place of y. That shows when the node leads again.
func overwriteOnQuorum(c *cluster, names []string) {
	r, first := c.r, c.leader
	x, y := names[0], names[1]
	a, b := c.followers()
	net := c.rewire()

	r.recordFault(nodeName(first), "the leader is cut off, and gets a write")
	second := c.electInSilence(a, b, func() {
		net.connectOnly(a, b)
		c.putAt(first, x, "only at "+nodeName(first))
	})
	third := a + b - second
	r.recordFault(nodeName(second), "the next leader is cut off, too, and gets another write")
	missed := c.watchForMessage(func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		earlier := slices.ContainsFunc(m.Entries, func(e raftwatch.Position) bool { return e.Term < m.Term })
		return m.From == first && earlier && reply.Success
	})
	net.connectOnly(first, third)
	c.putAt(second, y, "only at "+nodeName(second))

	// A request from a client would add an entry of the new term, and commit x for good.
	c.awaitCopy(nodeLink{first, third})
	if missed() {
		r.recordGap("the leader did not copy its entry of an earlier term before it was cut off again")
	}
	r.recordFault(nodeName(first), "it leads again and has copied its write to "+nodeName(third)+"; it is cut off")
	net.connectOnly(second, third)
	c.awaitLeader(first)
	c.readAt([]string{x, y}, second, third)

	leader := c.leader
	behind := second + third - leader
	r.recordFault(nodeName(behind), "it is cut off, so that "+nodeName(first)+" gets ahead of it")
	net.connectOnly(first, leader)
	c.awaitLeader(behind)

	r.recordFault(nodeName(leader), "it is cut off, so that "+nodeName(first)+" leads once more")
	net.connectOnly(first, behind)
	c.awaitLeader(leader)
	c.readAt([]string{x, y}, first, behind)
	net.heal()
}

// readAt has a client that knows only the given nodes read the keys.
func (c *cluster) readAt(names []string, among ...int) {
	c.r.load("faults", 1, func(w *worker) {
		w.knownNodes = among
		for _, k := range names {
			w.get(k)
		}
	})
}

// putAt sends one write to node i and waits only long enough for it to get into the node's log.
func (c *cluster) putAt(i int, key, value string) {
	c.r.putOnce(200*time.Millisecond, c.node(i).addr, key, value)
}

// wiring moves a network partition about, without a moment in which every node reaches the others.
type wiring struct {
	c   *cluster
	cut map[nodeLink]func() // how to repair each link that is cut
}

func (c *cluster) rewire() wiring { return wiring{c, map[nodeLink]func(){}} }

// connectOnly lets a and b reach each other, and cuts every other node off.
func (w wiring) connectOnly(a, b int) {
	for _, other := range w.c.group.Except(a, b) {
		for _, link := range w.c.linksOf(other) {
			w.cutOnce(link)
		}
	}
	w.repair(nodeLink{a, b})
	w.repair(nodeLink{b, a})
}

// cutOnce cuts a link unless it is cut already.
func (w wiring) cutOnce(link nodeLink) {
	if w.cut[link] == nil {
		w.cut[link] = w.c.faultLinks("nothing arrives", []nodeLink{link}, freeze)
	}
}

// heal repairs every link.
func (w wiring) heal() {
	for link := range w.cut {
		w.repair(link)
	}
}

// repair repairs a link if it is cut. Messages that were sent in the meantime are lost.
func (w wiring) repair(link nodeLink) {
	if repair := w.cut[link]; repair != nil {
		w.c.links[link].Break()
		repair()
		delete(w.cut, link)
	}
}
