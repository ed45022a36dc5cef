package stages

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
)

func cheapReadsTest() Test {
	return withChallengeScript(Test{
		Name:  "cheap-reads",
		Asks:  "Clients only read: does the store answer without appending to its log or syncing?",
		Power: true, // which counts the syncs
		Hints: guide.Hints{Challenge: "A read changes nothing, so it needs no entry. What it needs is proof that this node still led when the read arrived."},
	}, compareReads)
}

// countedReads is how many reads cheap-reads makes. Every fourth is a list.
const countedReads = 40

// readCost is what countedReads reads have cost.
type readCost struct {
	entries int // -1 if the messages cannot be read
	syncs   int // on the busiest node; -1 if they cannot be counted
	resized bool
	median  time.Duration
}

func compareReads(c *rig.Cluster) {
	r := c.R
	theirs := measureOnStage08(r, costOfReads)
	ours := costOfReads(c)
	recordMeasurement(r, "a read takes", milliseconds(ours.median), milliseconds(theirs.median))

	if ours.entries >= 0 {
		recordMeasurement(r, fmt.Sprintf("entries for %d reads", countedReads), fmt.Sprint(ours.entries), fmt.Sprint(theirs.entries))
		r.Expect(cause.ChallengeChecker, ours.entries == 0, "nobody wrote, but the log grew by %d entries during %d reads", ours.entries, countedReads)
	} else {
		r.Expect(cause.ChallengeChecker, !ours.resized, "nobody wrote, but the files in the leader's DIR changed their size during %d reads", countedReads)
	}

	if ours.syncs < 0 {
		recordUntested(r, "this machine cannot count your store's syncs")
		return
	}
	recordMeasurement(r, fmt.Sprintf("syncs for %d reads", countedReads), fmt.Sprint(ours.syncs), fmt.Sprint(theirs.syncs))
	r.Expect(cause.ChallengeChecker, ours.syncs == 0, "nobody wrote, but a node synced %d times during %d reads", ours.syncs, countedReads)
}

func costOfReads(c *rig.Cluster) (cost readCost) {
	r, leader, term := c.R, c.Node(c.Leader), currentTerm(c)
	logEnd := watchLogEnd(c)
	r.Await("a write is acknowledged", func() bool { return r.PutOnce(rig.OpTimeout, leader.Addr, "seats", "40") })
	r.Sleep(500 * time.Millisecond) // whatever that write still costs, on any node

	end, size, syncs := logEnd().Index, r.SizeOf(leader.Dir), syncCounts(c)
	var took []time.Duration
	for i := range countedReads {
		path := "/kv/seats"
		if i%4 == 3 {
			path = "/kv?limit=1"
		}
		began := time.Now()
		answer := r.Send(rig.OpTimeout, curl.Request{Method: http.MethodGet, Path: path}, leader.Addr)
		r.ExitIfAborted() // a request that the run's end has cut short says nothing about the store
		took = append(took, time.Since(began))
		if !answer.OK() && currentTerm(c) == term {
			recordUnserved(r, began, "no fault is active, but the leader answered GET %s with %s", path, answer)
			break
		}
	}
	if currentTerm(c) != term {
		r.Must(errors.New("there was an election during the reads, and its entries and syncs cannot be told from theirs"))
	}

	cost = readCost{entries: -1, syncs: mostSyncsSince(c, syncs), resized: r.SizeOf(leader.Dir) != size, median: median(took)}
	if messagesReadable(c) {
		cost.entries = logEnd().Index - end
	}
	return cost
}

func median(took []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(took))[len(took)/2]
}

func firstReadTest() Test {
	return withChallengeScript(Test{
		Name:  "first-read",
		Asks:  "A new leader is asked to read before it has committed anything: does it return the last acknowledged write?",
		Hints: guide.Hints{Challenge: "A new leader has every committed entry, but does not know which those are until it has committed one of its own term. Nobody may ever write one for it."},
	}, readFromNewLeader)
}

// readFromNewLeader restarts all nodes as soon as a write is acknowledged, so that the next leader has
// the entry without knowing that it is committed. Its heartbeats arrive, but at first its entries do not.
func readFromNewLeader(c *rig.Cluster) {
	r, term := c.R, currentTerm(c)
	for _, seats := range []string{"40", "39"} {
		r.Await("a write is acknowledged", func() bool { return r.PutOnce(rig.OpTimeout, c.Node(c.Leader).Addr, "seats", seats) })
	}
	r.RecordFault("store", "kill -9 of every node, and restart; for a while, only messages without entries arrive")
	c.KillAll()
	if messagesReadable(c) {
		tap(c).LoseIf(func(m *raftwatch.Call) bool { return len(m.Entries) > 0 })
	}
	c.Start(c.Group.Except()...)

	served := false
	readEverywhere := func() bool {
		for _, n := range c.Nodes {
			served = r.GetOnce(200*time.Millisecond, n.Addr, "seats") || served
		}
		return served
	}
	if messagesReadable(c) {
		awaitMoment(c, "a node is elected", func() bool { return currentTerm(c) > term })
		r.Within(300*time.Millisecond, "", readEverywhere)
		tap(c).SetPolicy(nil)
	}
	recordUntestedIfUnreadable(c, "the new leader was asked before it had committed anything")
	err := r.Until("a node answers a read", readEverywhere)
	r.ExitIfAborted()
	r.ExpectAwaited(cause.ChallengeChecker, err, "all nodes are up and connected, and nobody writes; yet no node answers a read")
}

func oldReplyTest() Test {
	return withChallengeScript(Test{
		Name:  "old-reply",
		Asks:  "A leader is replaced while replies to its heartbeats are delayed: does it serve a stale read when they arrive?",
		Hints: guide.Hints{Challenge: "A reply shows that its sender followed when it got the request. So only the reply to a request that left after the read arrived can confirm that read."},
	}, confirmWithOldReplies)
}

// confirmWithOldReplies makes several attempts, because the leader may have stopped waiting for a
// reply by the time it is replaced. Then that reply can mislead nobody, and the attempt proves nothing.
func confirmWithOldReplies(c *rig.Cluster) {
	const wanted, mostAttempts = 3, 6
	if !messagesReadable(c) {
		skipUnreadableMessages(c.R)
		return
	}
	staged := 0
	for attempt := 0; attempt < mostAttempts && staged < wanted; attempt++ {
		var awaited atomic.Bool
		holdRepliesPastElection(c, attempt, func() { awaited.Store(true) })
		awaitFollowers(c)
		findLeader(c)
		if awaited.Load() {
			staged++
		}
	}
	if staged == 0 {
		recordUntested(c.R, "your leader had stopped waiting for each reply by the time it was replaced, so none could mislead it")
	}
	c.R.Expect(cause.ChallengeChecker, true, "the clients' reads are left to the checkers")
}

// holdRepliesPastElection calls awaited if an old reply finds the old leader still waiting for it.
func holdRepliesPastElection(c *rig.Cluster, attempt int, awaited func()) {
	r, old := c.R, c.Leader
	r.PutOnce(rig.OpTimeout, c.Node(old).Addr, "seats", fmt.Sprint("before ", attempt))
	r.Sleep(100 * time.Millisecond)

	released := make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	reached := make([]atomic.Bool, c.Group.Nodes+1)
	r.RecordFault(rig.NodeName(old), "the replies to its next messages are held back; after those, it is cut off")
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if m.From == old && !reached[m.To].Swap(true) {
			return wiretap.MessageFate{OnReply: func(raftwatch.Reply) { <-released }, OnAwaitedReply: awaited}
		}
		return wiretap.MessageFate{Lose: m.From == old || m.To == old}
	})
	defer tap(c).SetPolicy(nil)

	var next int
	r.Await("one of the other two is elected", func() bool {
		next, _ = tap(c).Leader()
		return next != old
	})
	tries := 0
	isAcknowledged := func() bool { // it may refuse until it has committed an entry of its own
		tries++
		return r.PutOnce(rig.OpTimeout, c.Node(next).Addr, "seats", fmt.Sprint("after ", attempt, ".", tries))
	}
	if r.Within(rig.OpTimeout, "", isAcknowledged) != nil {
		recordMissedMoment(c.R, "the new leader acknowledges a write")
	}

	var reader sync.WaitGroup
	reader.Go(func() { r.GetOnce(400*time.Millisecond, c.Node(old).Addr, "seats") })
	r.Sleep(40 * time.Millisecond)
	r.RecordFault(rig.NodeName(old), "a read is waiting there, and the old replies arrive")
	release()
	reader.Wait()
}
