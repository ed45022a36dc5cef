package stages

import (
	"fmt"
	"net/http"
	"os"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// The scenarios in this file ask what a follower of the reader's store holds. Nobody can look into
// a follower, so they leave the leader no other way to a quorum, and then let the follower take over.

// A leaderReplacement puts successor in the place of the leader, which is lost for good. The third node is
// down when it is called.
type leaderReplacement func(c *rig.Cluster, successor, third int)

// replaceByHand is for stores that cannot elect: a new machine gets a copy of the successor's disk.
func replaceByHand(c *rig.Cluster, successor, third int) {
	killAll(c)
	dir := c.Node(c.Leader).Dir
	c.R.Note(rig.NodeName(c.Leader), "a new machine starts with a copy of %s's directory", rig.NodeName(successor))
	c.R.Must(os.RemoveAll(dir))
	c.R.Must(os.CopyFS(dir, os.DirFS(c.Node(successor).Dir)))
	if tap(c) != nil {
		tap(c).RecordRestart(c.Leader, true)
	}
	c.Start(successor)
	c.Start(third)
	c.Start(c.Leader)
}

// replaceByElection leaves it to the other two nodes. The one that is behind asks first.
func replaceByElection(c *rig.Cluster, successor, third int) {
	killAll(c)
	startWhenAsked(c, nextVote(c, successor, third), 1)
}

func killAll(c *rig.Cluster) {
	for _, n := range c.Nodes {
		n.Kill()
	}
}

func leaderBurnsQuestion(replace leaderReplacement) rig.Scenario {
	return rig.Scenario{
		Name:     "leader-burns",
		Question: "The leader burns, and its disk with it: does a follower have every acknowledged write?",
		Cells: []rig.Cell{{
			Patience: rig.OpTimeout, Run: func(r *rig.Run) { destroyLeader(r, replace) },
			Checkers: []check.Checker{check.Witness("quorum"), check.Durable, rig.Linearizable, check.Versions, rig.AnsweredWithoutFaults, rig.LivenessChecker(4)},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"quorum": "The leader must not wait for every follower. With three nodes, the leader and one follower make a quorum.",
			},
			WrongData:      "The leader may answer only when a follower has the entry on disk. Also, a follower that receives an entry twice must keep it once.",
			EndsInElection: true,
		},
	}
}

// destroyLeader takes one follower down, so that the other must have every acknowledged write.
func destroyLeader(r *rig.Run, replace leaderReplacement) {
	const workers, each = 4, 40
	c, names := r.Cluster(), rig.Keys(100)
	findLeader(c)
	leader := c.Leader
	successor, third := c.Followers()
	r.RecordFault(rig.NodeName(third), "kill -9")
	c.Node(third).Kill()
	if !hasQuorum(c, "quorum", "%s is down, but the other two are a quorum", rig.NodeName(third)) {
		return
	}
	c.Leader = leader // the successor may have answered for it

	faults := r.SpreadFaults(3, workers*each/2, rig.Fault{Node: rig.NodeName(successor), Text: "its replies to the leader are lost", Do: func() {
		c.Links[rig.NodeLink{c.Leader, successor}].DropReply(2)
	}})
	faults = append(faults, rig.Fault{At: r.LateFaultPoint(workers * each), Node: rig.NodeName(c.Leader), Text: "the leader is cut off, and then burns", Do: func() {
		reconnect := c.Isolate(c.Leader)
		r.Sleep(100 * time.Millisecond) // no other node has what it acknowledges now
		c.Kill()
		breakLinks(c, c.Leader)
		reconnect()
		replace(c, successor, third)
		c.AwaitLeader()
	}})
	r.Load("faults", workers, rig.MixedOps(each, names), faults...)
	r.CheckRecovery(workers, names...)
}

// hasQuorum reports whether a leader can commit, and records the answer for checker. The other
// arguments say why it must be able to.
func hasQuorum(c *rig.Cluster, checker, format string, args ...any) bool {
	err := c.WaitForLeader()
	c.R.ExitIfAborted()
	why := fmt.Sprintf(format, args...)
	if err != nil {
		why += "; yet " + err.Error()
	}
	c.R.ExpectInTime(checker, err == nil, "%s", why)
	return err == nil
}

// breakLinks breaks the connections to and from node i. Messages that were held up are lost.
func breakLinks(c *rig.Cluster, i int) {
	for _, link := range c.LinksOf(i) {
		c.Links[link].Break()
	}
}

func followerReturnsQuestion(replace leaderReplacement) rig.Scenario {
	return rig.Scenario{
		Name:     "follower-returns",
		Question: "A follower misses some writes and comes back: does it catch up?",
		Cells: []rig.Cell{{
			Patience: rig.OpTimeout, Checkers: catchUpCheckers(),
			Run: func(r *rig.Run) {
				catchUp(r, replace, func() {
					r.Load("warm-up", 2, overwriteKeys(35, 0))
					restartLeader(r)
				})
			},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"catch-up": "A leader must find out where a follower's log ends and send everything after that. (If those entries have been compacted, the follower needs a snapshot.)",
			},
			Rule:           "A follower must refuse entries that would leave a gap, and must not commit past the entries it has been sent.",
			EndsInElection: true,
		},
	}
}

func longGoneQuestion(replace leaderReplacement) rig.Scenario {
	const sendSnapshot = "If the entries that a follower lacks are no longer in the log, the leader must send its snapshot instead, and the follower must replace both its log and its store."
	return rig.Scenario{
		Name:     "long-gone",
		Question: "A follower comes back after months, when the log has been cut: does it catch up?",
		Cells: []rig.Cell{{
			Patience: rig.OpTimeout, Checkers: rig.With(catchUpCheckers(), check.Witness("bounds")),
			Run: func(r *rig.Run) { catchUpAfterCut(r, replace, func() { writeBeyondLogLimit(r) }) },
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"catch-up": sendSnapshot,
				"bounds":   "A follower that is down must not stop the leader from compacting its log.",
			},
			WrongData:      sendSnapshot,
			EndsInElection: true,
		},
	}
}

// catchUpAfterCut is catchUp for a follower that is down while fill makes the others cut their logs.
func catchUpAfterCut(r *rig.Run, replace leaderReplacement, fill func()) {
	r.Load("warm-up", 1, func(w *rig.Worker) { w.Put("doomed", w.Value(), nil) })
	r.Load("warm-up", 8, overwriteKeys(16, 0)) // so that every node has it in a snapshot of its own
	catchUp(r, replace, func() {
		r.Load("warm-up", 1, func(w *rig.Worker) { w.Delete("doomed", nil) })
		fill()
		writeWithoutSession(r)
	})
}

func catchUpCheckers() []check.Checker {
	return []check.Checker{check.Witness("catch-up"), check.Durable, rig.Linearizable, check.Versions, check.Witness("numbers"), rig.AnsweredWithoutFaults}
}

// writeWithoutSession writes a few keys without a session. A follower that applies one of these writes
// twice, because its snapshot held more than it said, gives the key another version than the leader.
func writeWithoutSession(r *rig.Run) {
	c := r.Cluster()
	c.AwaitLeader()
	for _, key := range rig.Keys(4) {
		r.PutOnce(rig.OpTimeout, c.Node(c.Leader).Addr, key, "unnumbered "+key)
	}
}

// restartLeader makes the leader forget how far its followers have got.
func restartLeader(r *rig.Run) {
	c := r.Cluster()
	r.RecordFault(rig.NodeName(c.Leader), "kill -9 of the leader, and restart")
	c.KillAndRestart(c.Leader)
}

// catchUp takes a follower down while write runs. Then it brings that follower back in place of the
// other. In the end, it takes over.
func catchUp(r *rig.Run, replace leaderReplacement, write func()) {
	c := r.Cluster()
	findLeader(c)
	leader := c.Leader
	late, other := c.Followers()
	r.RecordFault(rig.NodeName(late), "kill -9")
	c.Node(late).Kill()
	remembered := rememberSession(r)
	write()

	r.RecordFault(rig.NodeName(late), "it is restarted; kill -9 of "+rig.NodeName(other))
	c.Node(other).Kill()
	c.Start(late)
	if !hasQuorum(c, "catch-up", "%s is back and %s is down, so the leader needs %[1]s for a quorum", rig.NodeName(late), rig.NodeName(other)) {
		return
	}
	r.Load("warm-up", 4, rig.MixedOps(30, []string{"more"})) // it may take a snapshot of what it has made of all this

	r.RecordFault(rig.NodeName(leader), "the leader burns")
	c.Leader = leader
	replace(c, late, other)
	c.AwaitLeader()
	remembered()
	readBackAndWrite(r, rig.Keys(4))
}

// readBackAndWrite reads the keys before anything is written over them. Then it writes them, which
// shows where the versions go on.
func readBackAndWrite(r *rig.Run, names []string) {
	r.ReadBack(names...)
	r.Load("warm-up", 1, overwriteKeys(len(names), 0))
}

// overwriteKeys writes four keys in turn, n times in all, with values of at least size bytes.
func overwriteKeys(n, size int) func(*rig.Worker) {
	return func(w *rig.Worker) {
		w.Pad = size
		for i := range n {
			if w.Put(rig.Keys(4)[i%4], w.Value(), nil).Outcome != history.OK {
				return
			}
		}
	}
}

// rememberSession makes a numbered write. It returns a function that sends the write again and
// expects the first answer.
func rememberSession(r *rig.Run) (again func()) {
	if lacksSessions(r) {
		return func() { r.Expect("numbers", true, "the store has no sessions to remember") }
	}
	g := &prober{}
	last := rig.Request{http.MethodDelete, "/kv/seats", "", "Idempotency-Key: SESSION/2"}
	for _, q := range []probe{
		{rig.Request{http.MethodPost, "/sessions", "", ""}, g.expectSession},
		{rig.Request{http.MethodPut, "/kv/seats", "40", "Idempotency-Key: SESSION/1"}, g.expectWritten},
		{last, g.expectWritten},
	} {
		if !runProbe(r, "numbers", g, q) {
			r.Aborted.Store(true) // the history knows nothing of a key that these requests may have left
			r.ExitIfAborted()
		}
	}
	return func() {
		if runProbe(r, "numbers", g, probe{last, g.expectSameAnswer}) {
			r.Expect("numbers", true, describe.AsPromised)
		}
	}
}

func boundedLogQuestion() rig.Scenario {
	return rig.Scenario{
		Name:     "months-of-writes",
		Question: cases.MonthsOfWritesQuestion,
		Cells: []rig.Cell{{
			Patience: rig.OpTimeout, Run: ageAndRestart,
			Checkers: []check.Checker{check.Witness("bounds"), check.Durable, check.Versions, check.Witness("numbers"), rig.AnsweredWithoutFaults},
		}},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"bounds": "Periodically write a snapshot of the store and drop the log entries it covers.",
			},
			WrongData: "After a restart, the snapshot stands in for the dropped entries, so load it first. It must hold everything: the keys, the version counter and the sessions.",
		},
	}
}

// ageAndRestart restarts every node after the log has been cut. Whatever is not in the snapshot is
// gone.
func ageAndRestart(r *rig.Run) {
	c := r.Cluster()
	remembered := rememberSession(r)
	writeBeyondLogLimit(r)
	r.RecordFault("store", "kill -9 of every node, and restart")
	killAll(c)
	for i := range c.Nodes {
		c.Start(i + 1)
	}
	c.AwaitLeader()
	remembered()
	readBackAndWrite(r, rig.Keys(4))
}

// writeBeyondLogLimit writes far more than a node may keep, and checks the disk of every node that runs.
func writeBeyondLogLimit(r *rig.Run) {
	const workers, each, size = 8, 80, 8 << 10
	const live = 4 * size
	const limit = 10*live + 4<<20
	r.Load("warm-up", workers, overwriteKeys(each, size))
	for _, n := range r.Cluster().Nodes {
		if n.Process.Ended() {
			continue
		}
		var used int64
		err := r.Within(2*time.Second, "", func() bool { // it may cut its log in the background
			used = r.SizeOf(n.Dir)
			return used <= limit
		})
		r.ExitIfAborted()
		r.Expect("bounds", err == nil, "after %d writes to 4 keys, %s holds %d KiB for %d KiB of data. The limit is 10 times the data plus 4 MiB",
			workers*each, n.Name, used>>10, live>>10)
		if err != nil {
			return
		}
	}
}
