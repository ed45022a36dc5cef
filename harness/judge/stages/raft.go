package stages

import (
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/slicesx"
)

// Each test in this file stages the one coincidence in which a classic mistake in Raft shows.
// It steers elections by deciding whose log is ahead, and which messages arrive: see staging.go.

// withRaftScript returns t, which runs script on a cluster whose nodes all have the same log. moment is what
// the script brings about.
func withRaftScript(t Test, moment string, script func(c *rig.Cluster, names []string)) Test {
	t.Run = func(r *rig.Run) {
		c, names := r.Cluster(), workload.Keys(4)
		r.Load("warm-up", 1, overwriteKeys(len(names), 0))
		requireTraffic(c)
		watchWrites(c)
		findLeader(c)
		r.Sleep(100 * time.Millisecond) // wait for the slower follower
		r.Rec.Phase("faults")
		script(c, names)
		recordUntestedIfUnreadable(c, moment)
		checkAfterHealing(r, 3, names...)
	}
	t.Checkers = []check.Checker{workload.AnsweredWithoutFaults, workload.Liveness(3)}
	return t
}

// readAndWriteAt has a client that knows only the given nodes read and then write every key.
func readAndWriteAt(c *rig.Cluster, names []string, among ...int) {
	c.R.Load("faults", 1, func(w *rig.Worker) {
		w.KnownNodes = among
		for _, k := range names {
			w.Get(k)
			w.Put(k, w.Value(), nil)
		}
	})
}

func forgottenVoteTest() Test {
	return withRaftScript(Test{
		Name:  "forgotten-vote",
		Asks:  "A node is killed as soon as it has voted: does it vote again, for a different candidate?",
		Power: true, // a vote that was not synced is forgotten, too
		Hints: guide.Hints{Rule: "A node must remember that it voted, and for whom. Before it answers, write the term and the vote to a file and call SYNC."},
	}, "a node was asked for its vote twice in one term", voteTwice)
}

// voteTwice has one node vote for a candidate. Before it hears from the winner again, it is killed.
// When it has restarted, the old leader asks for its vote in the very same term. If it gets the
// vote, there are two leaders, whose logs look alike but differ.
func voteTwice(c *rig.Cluster, names []string) {
	r, old := c.R, c.Leader
	net := rewire(c)
	given := killVoter(c, net)
	first, voter := given.candidate, given.voter

	var pastTerm, oldWentFirst atomic.Bool // whether any node has shown a later term, and the old leader was the first
	missed := watchForMessage(c, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		if max(m.Term, reply.Term) > given.term && !pastTerm.Swap(true) {
			oldWentFirst.Store(m.From == old && m.Term > given.term)
		}
		inThatTerm := m.Kind == raftwatch.RequestVote && m.Term == given.term
		stoppedEarly := m.Kind == raftwatch.PreVote && !reply.Success
		return m.From == old && m.To == voter && reply.Term <= given.term && (inThatTerm || stoppedEarly)
	})
	startWhenAsked(c, vote{candidate: old, voter: voter, term: given.term}, 1)
	c.AwaitLeader(first)
	wasMissed := missed()
	skippedTerm := wasMissed && oldWentFirst.Load() && !tap(c).HasVoted(old, given.term)
	readAndWriteAt(c, names, old, voter)

	r.Note(rig.NodeName(first), "clients ask it, and it reaches the voter again")
	net.connectOnly(first, voter)
	readAndWriteAt(c, names, first, voter)
	net.heal()

	switch {
	case !wasMissed:
	case skippedTerm:
		recordUntested(r, "your second candidate skipped the term of the first, so no node was asked for its vote twice in one term")
	case campaignsAtStart(c, voter):
		recordUntested(r, "your node begins a new term as soon as it starts. Raft allows that, but nobody can then ask it again in the term of its vote, so this test's question cannot apply")
	default:
		recordMissedMoment(c.R, "the voter is asked again while it is still in the term of its vote")
	}
}

// campaignsAtStart reports whether a node asks for votes in a new term as soon as it starts. It restarts the node
// several times, because one start may be so slow that an ordinary election timer runs out.
func campaignsAtStart(c *rig.Cluster, node int) bool {
	const restarts, atOnce = 3, 50 * time.Millisecond
	c.R.RecordFault(rig.NodeName(node), "kill -9 and restart, to see whether it begins a new term at once")
	defer tap(c).SetPolicy(nil)
	for range restarts {
		c.Node(node).Kill()
		before := tap(c).Term(node)
		var asked atomic.Bool
		tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
			if m.From == node && m.Kind == raftwatch.RequestVote && m.Term > before {
				asked.Store(true)
			}
			return loseMessage
		})
		c.Start(node)
		if !poll.Until(c.R.Ctx, atOnce, asked.Load) {
			return false
		}
	}
	return true
}

func staleLogTest() Test {
	return withRaftScript(Test{
		Name:  "stale-log",
		Asks:  "A deposed leader has the longest log, and its successor dies: does the right node take over?",
		Hints: guide.Hints{Rule: "A node may vote only for a log that is at least as up to date as its own. Compare the terms of the last entries first; the length counts only if they are equal. A node must also refuse entries from a leader of an earlier term."},
	}, "the node with the longest log asked for a vote", outgrowSuccessor)
}

// outgrowSuccessor ends with two nodes: one has the longer log, the other the later one. The node
// with the longer log asks first.
func outgrowSuccessor(c *rig.Cluster, names []string) {
	r, old := c.R, c.Leader
	a, b := c.Followers()
	r.RecordFault(rig.NodeName(old), "the leader is cut off, and gets writes that it cannot commit")
	net := rewire(c)
	net.connectOnly(a, b)
	others := workload.Keys(40)[len(names):]
	testbed.AtOnce(len(others), func(i int) { putAt(c, old, others[i], "in vain") })
	c.AwaitNewLeader()
	var copied atomic.Int64 // how far the successor has copied its log
	missed := watchForMessage(c, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		if m.FromLeader() && reply.Success && len(m.Entries) > 0 {
			copied.Store(int64(m.End().Index))
		}
		return m.From == old && !m.FromLeader() && int64(m.Last.Index) > copied.Load()
	})
	readAndWriteAt(c, names, a, b)

	successor := c.Leader
	survivor := a + b - successor
	c.Node(successor).KillAsFault("kill -9 of the new leader; the old one reaches " + rig.NodeName(survivor) + " again")
	awaitLaterTerm(c, old, survivor, net.heal)

	r.RecordFault(rig.NodeName(old), "kill -9 of the other two, and restart")
	c.KillAll()
	startWhenAsked(c, nextVote(c, survivor, old), 2) // in its second election at the latest, its term is new
	c.AwaitLeader()
	if missed() {
		recordUntested(r, "the deposed leader took too few writes to have the longest log")
	}
	r.ReadBack(names...)
	c.Start(successor)
}

func lateMessageTest() Test {
	return withRaftScript(Test{
		Name:  "late-message",
		Asks:  "A message from the leader is delayed and arrives out of order: does the follower keep the entries it has acknowledged?",
		Hints: guide.Hints{Rule: "Messages may arrive out of order. A follower may truncate its log only at a conflicting entry (same index, different term), never just because a message is shorter than its log."},
	}, "entries were overtaken", overtakeMessage)
}

// overtakeMessage delivers an old message after the leader has died, so that nobody can repair the
// damage that it may do. No other node has the writes that overtook it.
func overtakeMessage(c *rig.Cluster, names []string) {
	const large = 2000 // more than a heartbeat
	r, old := c.R, c.Leader
	follower, third := c.Followers()
	c.Node(third).KillAsFault("kill -9")

	r.RecordFault(rig.NodeName(old), "one of its messages to "+rig.NodeName(follower)+" is held back")
	deliver := holdBackEntries(c, rig.NodeLink{From: old, To: follower}, large)
	r.Load("faults", 1, func(w *rig.Worker) {
		w.KnownNodes = []int{old, follower}
		if w.Put("large", check.MakeValue(w.N, 1, large), nil).Outcome != history.OK {
			recordMissedMoment(c.R, "a later message overtakes the one that is held back")
		}
		overwriteKeys(len(names), 0)(w)
	})

	c.Node(old).KillAsFault("kill -9 of the leader; then its message arrives, and " + rig.NodeName(third) + " is restarted")
	deliver()
	c.Start(third)
	c.AwaitLeader()
	r.ReadBack(names...)
	c.Start(old)
}

func figure8Test() Test {
	return withRaftScript(Test{
		Name:  "figure-8",
		Asks:  "A leader replicates an entry from an earlier term to a quorum, and is replaced: did it apply an entry that is later overwritten?",
		Hints: guide.Hints{Rule: "An entry of an earlier term can be overwritten even if a quorum has it (figure 8 of the Raft paper). A leader may commit by counting only an entry of its own term. A follower must also compare terms, not just indexes, and drop the entries that conflict."},
	}, "an entry of an earlier term reached a quorum", overwriteOnQuorum)
}

// overwriteOnQuorum plays figure 8 of the Raft paper with three nodes. The first leader's entry x
// reaches a quorum in a later term and is still overwritten by the second leader's y. A node that
// took x for committed has applied it in place of y. That shows when the node leads again.
func overwriteOnQuorum(c *rig.Cluster, names []string) {
	r, first := c.R, c.Leader
	x, y, doomed := names[0], names[1], "only at "+rig.NodeName(first)
	a, b := c.Followers()
	net := rewire(c)

	r.RecordFault(rig.NodeName(first), "the leader is cut off, and gets a write")
	second := electInSilence(c, a, b, func() {
		net.connectOnly(a, b)
		putAt(c, first, x, doomed)
	})
	third := a + b - second
	r.RecordFault(rig.NodeName(second), "the next leader is cut off, too, and gets another write")
	missed := watchForMessage(c, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		earlier := slices.ContainsFunc(m.Entries, func(e raftwatch.Position) bool { return e.Term < m.Term })
		return m.From == first && earlier && reply.Success
	})
	net.connectOnly(first, third)
	putAt(c, second, y, "only at "+rig.NodeName(second))

	// A request from a client would add an entry of the new term, and commit x for good.
	awaitCopy(c, rig.NodeLink{From: first, To: third})
	wasCopied := !missed()
	r.RecordFault(rig.NodeName(first), "it leads again and has copied its write to "+rig.NodeName(third)+"; it is cut off")
	net.connectOnly(second, third)
	c.AwaitLeader(first)
	switch found := readAt(c, []string{x, y}, second, third)[0]; {
	case !wasCopied:
		recordUntested(r, "the leader did not copy its entry of an earlier term before it was cut off again")
	case found.Outcome != history.OK:
		recordMissedMoment(r, "a read shows whether the entry of an earlier term was overwritten")
	case found.Value == doomed:
		recordUntested(r, "the entry of an earlier term was never overwritten. It cannot be if a leader sends an entry of its own term along with it, such as a no-op")
	}

	leader := c.Leader
	behind := second + third - leader
	r.RecordFault(rig.NodeName(behind), "it is cut off, so that "+rig.NodeName(first)+" gets ahead of it")
	net.connectOnly(first, leader)
	c.AwaitLeader(behind)

	r.RecordFault(rig.NodeName(leader), "it is cut off, so that "+rig.NodeName(first)+" leads once more")
	net.connectOnly(first, behind)
	c.AwaitLeader(leader)
	readAt(c, []string{x, y}, first, behind)
	net.heal()
}

// readAt has a client that knows only the given nodes read the keys.
func readAt(c *rig.Cluster, names []string, among ...int) (reads []history.Op) {
	c.R.Load("faults", 1, func(w *rig.Worker) {
		w.KnownNodes = among
		reads = slicesx.Map(names, w.Get)
	})
	return reads
}

// putAt sends one write to node i and waits only long enough for it to get into the node's log.
func putAt(c *rig.Cluster, i int, key, value string) {
	c.R.PutOnce(200*time.Millisecond, c.Node(i).Addr, key, value)
}

// wiring moves a network partition about, without a moment in which every node reaches the others.
type wiring struct {
	c   *rig.Cluster
	cut map[rig.NodeLink]func() // how to repair each link that is cut
}

func rewire(c *rig.Cluster) wiring { return wiring{c, map[rig.NodeLink]func(){}} }

// connectOnly lets a and b reach each other, and cuts every other node off.
func (w wiring) connectOnly(a, b int) {
	others := w.c.Group.Except(a, b)
	w.cutOnly(slices.Concat(slicesx.Map(others, w.c.LinksOf)...))
}

// heal repairs every link.
func (w wiring) heal() { w.cutOnly(nil) }

// cutOnly cuts links, and then repairs all others. Messages that were sent while a link was cut are lost.
func (w wiring) cutOnly(links []rig.NodeLink) {
	for _, link := range links {
		if w.cut[link] == nil {
			w.cut[link] = w.c.FaultLinks("nothing arrives", []rig.NodeLink{link}, rig.Freeze)
		}
	}
	for link, repair := range w.cut {
		if !slices.Contains(links, link) {
			w.c.Links[link].Break()
			repair()
			delete(w.cut, link)
		}
	}
}
