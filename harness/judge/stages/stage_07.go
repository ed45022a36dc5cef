package stages

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/judge/stages/heldwrites"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

// stage07 returns the tests of stage 07, in the order of the verdict.
func stage07() Level {
	return Level{"failover", onCluster(
		readsWithoutLog.adds(firstReadTest(), leaderDiesTest()), readsWithoutLog.adds(oldReplyTest(), splitTest()), leaderPausedTest(),
		forgottenVoteTest(), preVotes.adds(twoSurvivorsTest(), staleLogTest()), lateMessageTest(), figure8Test(), fiveNodesTest(), heldWritesTest(),
	)}
}

func leaderDiesTest() Test {
	const soon = 10 * time.Second
	return Test{
		Name: "leader-dies",
		Asks: "The leader dies, and no operator intervenes: does the cluster soon accept writes again?",
		Run:  func(r *rig.Run) { loseLeader(r, soon) },
		Checkers: []check.Checker{
			workload.AnsweredWithoutFaults, check.Gap("faults", soon), workload.Liveness(3),
			check.Coverage(check.Need{OK: 100, Faults: []string{"kill -9"}}),
		},
	}
}

// loseLeader kills the leader. Workers keep trying until they are served again, or until resume has
// passed. In the end the old leader is restarted.
func loseLeader(r *rig.Run, resume time.Duration) {
	const workers = 3
	c := r.Cluster()
	var died atomic.Int64
	r.Load("faults", workers, func(w *rig.Worker) {
		w.Impatient = true
		for served := 0; r.Ctx.Err() == nil; {
			r.ExitIfAborted()
			op := w.Put(workload.Keys(4)[w.Rand.IntN(4)], w.Value(), nil)
			at := died.Load()
			if at > 0 && op.Call > at && op.Outcome == history.OK {
				served++
			}
			if at > 0 && (served == 10 || r.Rec.Now()-at > int64(resume+100*time.Millisecond)) {
				return
			}
		}
	}, rig.Fault{At: 100 + r.Rand.IntN(50), Node: "store", Text: "kill -9 of the leader; no operator intervenes", Do: func() {
		findLeader(c)
		r.Note(rig.NodeName(c.Leader), "it leads, and is killed")
		died.Store(r.Rec.Now())
		c.Kill()
	}})
	c.Restart()
	checkAfterHealing(r, workers, workload.Keys(4)...)
}

func leaderPausedTest() Test {
	return withIsolatedLeader(Test{
		Name: "leader-paused",
		Asks: "The leader is paused, another node takes over, and the old leader wakes up: does it know that it has been replaced?",
	}, isolationByPause)
}

func splitTest() Test {
	return withIsolatedLeader(Test{
		Name: "split",
		Asks: "A network partition cuts the leader off from the others, and one of them takes its place: do clients on both sides see consistent data?",
	}, isolationByPartition)
}

// withIsolatedLeader returns t, in which the leader is deposed without knowing it.
func withIsolatedLeader(t Test, how isolation) Test {
	t.Run = func(r *rig.Run) { deposeLeader(r, how) }
	t.Hints.StaleRead = "A leader that has been replaced may not know it (split brain). Before it answers a read, it must confirm with a quorum that it is still the leader."
	t.Checkers = []check.Checker{
		check.Witness("old leader"), workload.AnsweredWithoutFaults, workload.Liveness(3),
		check.Coverage(check.Need{OK: 150, Faults: []string{how.beginText, how.askText}}),
	}
	return t
}

// isolation is a way to keep a leader apart from the other nodes for a while.
type isolation struct {
	beginText string                          // describes begin, for the history
	begin     func(*rig.Cluster) (end func()) // isolates the leader until end is called
	askText   string                          // describes ask, for the history
	ask       func(*real.Process) error       // lets it answer clients, though the other nodes cannot reach it yet
}

// isolationByPause stops the leader's process. Messages from the other nodes are held back until some time
// after it resumes.
var isolationByPause = isolation{
	beginText: "the leader is paused (SIGSTOP), and another is promoted",
	begin: func(c *rig.Cluster) (end func()) {
		end = c.FaultLinks("incoming messages are delayed", c.LinksTo(c.Leader), rig.Freeze)
		c.R.Must(c.Node(c.Leader).Process.Stop())
		return end
	},
	askText: "the old leader resumes (SIGCONT)",
	ask:     (*real.Process).Continue,
}

// isolationByPartition cuts the leader off from the others: either connections break, or they stay open and carry
// nothing.
var isolationByPartition = isolation{
	beginText: "the leader is cut off from the others, and another is promoted",
	begin: func(c *rig.Cluster) (end func()) {
		if c.R.Rand.IntN(2) == 0 {
			return c.Isolate(c.Leader)
		}
		return c.FaultLinks("every connection is refused", c.LinksOf(c.Leader), (*real.Proxy).Cut)
	},
	askText: "a client asks the old leader",
	ask:     func(*real.Process) error { return nil },
}

// deposeLeader isolates the leader and waits for another node to take over. Three users carry on with the
// other nodes. A fourth asks the old leader, which has not heard the news yet. Then the isolation
// ends.
func deposeLeader(r *rig.Run, how isolation) {
	const workers = 3
	c, names := r.Cluster(), workload.Keys(4)
	r.Load("warm-up", workers, workload.MixedOps(20, names))
	requireTraffic(c)
	old, a, b := findRoles(c)
	var end func()
	var ask atomic.Bool
	asked := make(chan struct{})
	r.Load("faults", workers+1, func(w *rig.Worker) {
		w.Impatient = true
		if w.N == 0 {
			defer close(asked)
			w.KnownNodes = []int{old}
			w.Put(names[0], w.Value(), nil) // while it leads
			for !ask.Load() && r.FaultsPending() {
				r.Sleep(time.Millisecond)
			}
			askOldLeader(w, c.Node(old), names)
			return
		}
		w.KnownNodes = [][]int{{a, b}, {b, a}}[w.N%2]
		workload.MixedOps(r.Scaled(40), names)(w)
	}, rig.Fault{At: 30, Node: rig.NodeName(old), Text: how.beginText, Do: func() {
		end = how.begin(c)
		c.AwaitNewLeader()
	}}, rig.Fault{At: 70, Node: rig.NodeName(old), Text: how.askText, Do: func() {
		ask.Store(true)
		r.Must(how.ask(c.Node(old).Process))
		<-asked
		end()
	}})
	checkAfterHealing(r, workers, names...)
}

// checkAfterHealing waits until the nodes are in touch again. Then it expects n of them to be served.
func checkAfterHealing(r *rig.Run, n int, keys ...string) {
	c := r.Cluster()
	awaitFollowers(c)
	c.AwaitLeader()
	workload.CheckRecovery(r, n, keys...)
}

// awaitFollowers waits a while for every running node to accept a message from the latest leader. A node
// that comes back with a later term deposes the leader once more, and in Raft it may.
func awaitFollowers(c *rig.Cluster) {
	if !messagesReadable(c) {
		return
	}

	accepted := make([]atomic.Int64, len(c.Nodes)+1) // by node: the term of the last message that it accepted
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		return wiretap.MessageFate{OnReply: func(reply raftwatch.Reply) {
			if m.FromLeader() && reply.Success {
				accepted[m.To].Store(int64(m.Term))
			}
		}}
	})
	defer tap(c).SetPolicy(nil)

	c.R.HoldsWithin(rig.OpTimeout, func() bool { // if they never do, the checkers say what clients make of that
		leader, term := tap(c).Leader()
		isBehind := func(n *rig.Server) bool { return n.ID != leader && accepted[n.ID].Load() != int64(term) }
		return !slices.ContainsFunc(c.Running(), isBehind)
	})
}

// askOldLeader reads some keys. Then it reads them again and writes one: a store may forget its doubts once a request
// has failed. A right store may leave every request unanswered, so those of a round are sent together. Judging the
// answers is left to the checkers.
func askOldLeader(w *rig.Worker, old *rig.Server, names []string) {
	var served atomic.Int64
	var reads sync.WaitGroup
	readAll := func() {
		for _, key := range names {
			reads.Go(func() {
				if w.R.GetOnce(w.Timeout()+w.R.Slack(), old.Addr, key) {
					served.Add(1)
				}
			})
		}
	}
	readAll()
	reads.Wait()
	readAll()
	op := w.Put(names[0], w.Value(), nil)
	reads.Wait()
	w.R.Expect("old leader", true, "it answered %d of %d reads, and its answer to a write was: %s %s", served.Load(), 2*len(names), op.Outcome, op.Error)
}

func heldWritesTest() Test {
	run := func(r *rig.Run) {
		c := r.Cluster()
		requireTraffic(c)
		target := heldwrites.Target{
			Cluster: c, Store: &runningStore{r: r}, FindLeader: func() { findLeader(c) }, MayHaveTxns: adapterOf(r).test.mayHaveTxns,
		}
		if messagesReadable(c) {
			target.Tap = tap(c)
		}
		heldwrites.Run(target)
	}
	return Test{
		Name:     "held-writes",
		Asks:     "A write is delayed at each stage while another write, a retry or a leader change races with it: is it applied at most once, and is its answer correct?",
		Run:      run,
		Checkers: []check.Checker{check.Witness(heldwrites.Checker)},
		Traits:   guide.Traits{Enumerates: true, TakesLong: true},
	}
}
