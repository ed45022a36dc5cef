package stages

import (
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
	"zeyrho/harness/util/slicesx"
)

// stage05 returns the tests of stage 05, in the order of the verdict, for a store that has come as far as the stage reached.
func stage05(reached int) Level {
	replace := replacementAt(reached)
	return Level{"replication", onCluster(
		RulesUpTo(reached, 0), oneMapTest(), allDieTest(), leaderBurnsTest(replace), followerReturnsTest(replace),
		onTheDisksTest(replace, reached >= 6), crashPointsTest(reached),
	)}
}

func oneMapTest() Test {
	return Test{
		Name: "one-map",
		Asks: "Clients talk to three nodes: do they all see the same data?",
		Run: func(r *rig.Run) {
			cases.Contended(r)
			readAtFollowers(r)
		},
		Checkers: cases.Contention().Checkers,
		Hints:    guide.Hints{WrongData: "Three nodes must act as one. Only the leader serves requests; the others answer 503."},
	}
}

// readAtFollowers asks both followers for a key as soon as the leader has acknowledged a write of it.
// Clients that have found the leader would never ask them. They may refuse, but must not be behind.
func readAtFollowers(r *rig.Run) {
	const key, rounds = "fresh", 10
	c := r.Cluster()
	_, a, b := findRoles(c)
	r.Load("followers", 1, func(w *rig.Worker) {
		for range rounds {
			w.Put(key, w.Value(), nil)
			r.GetOnce(200*time.Millisecond, c.Node(a).Addr, key)
			r.GetOnce(200*time.Millisecond, c.Node(b).Addr, key)
		}
	})
}

func allDieTest() Test {
	return Test{
		Name: "all-die",
		Asks: "Nodes are killed, one at a time and all at once: do they come back with all their data?",
		Run:  killNodes, Patience: rig.OpTimeout,
		Checkers: workload.With(workload.DurableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}})),
	}
}

// killNodes has workers write while nodes are killed and restarted: the first node, then another,
// then all of them in random order. Before that, the leader comes back alone.
func killNodes(r *rig.Run) {
	const workers, times = 6, 3
	c, each := r.Cluster(), r.Scaled(30)
	askLoneLeader(c)
	var faults []rig.Fault
	for i, at := range workload.FaultPoints(r, times, workers*each) {
		follower := 2 + r.Rand.IntN(c.Group.Nodes-1)
		who := [][]int{{1}, {follower}, c.Group.Except()}[i%3]
		r.Rand.Shuffle(len(who), func(i, j int) { who[i], who[j] = who[j], who[i] })
		faults = append(faults, rig.Fault{At: at, Node: rig.NodeName(who[0]), Text: fmt.Sprintf("kill -9, and restart: %s", nodeNames(who)), Do: func() {
			for _, n := range who {
				c.Node(n).Kill()
			}
			c.Start(who...)
		}})
	}
	workload.LoadContended(r, workers, 3, each, workload.Keys(4), faults...)
}

// askLoneLeader kills every node and reads from the leader before the others are back. No quorum can
// tell it what is committed, so it may keep silent. But it must not answer from a store that is behind.
func askLoneLeader(c *rig.Cluster) {
	const key = "early"
	r, leader := c.R, c.Leader
	a, b := c.Followers()
	r.Load("warm-up", 1, func(w *rig.Worker) { w.Require(w.Put(key, w.Value(), nil)) })
	r.Rec.Phase(cause.PhaseAlone)
	r.RecordFault(rig.NodeName(leader), "kill -9 of every node; the leader is restarted first, and asked")
	c.KillAll()
	c.Start(leader)
	r.GetOnce(500*time.Millisecond, c.Node(leader).Addr, key)
	c.Start(a, b)
	c.AwaitLeader()
}

// nodeNames returns the names of the given nodes, separated by commas.
func nodeNames(who []int) string { return strings.Join(slicesx.Map(who, rig.NodeName), ", ") }

func leaderBurnsTest(replace leaderReplacement) Test {
	return Test{
		Name:     "leader-burns",
		Asks:     "The leader and its disk are destroyed: does a follower have every acknowledged write?",
		Patience: rig.OpTimeout, Run: func(r *rig.Run) { destroyLeader(r, replace) },
		Checkers: []check.Checker{check.Witness(cause.QuorumChecker), workload.AnsweredWithoutFaults, workload.Liveness(4)},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				cause.QuorumChecker: "The leader must not wait for every follower. With three nodes, the leader and one follower make a quorum.",
			},
			WrongData:      "The leader may answer only when a follower has the entry on disk. Also, a follower that receives an entry twice must keep it once.",
			EndsInElection: true,
		},
	}
}

// destroyLeader takes one follower down, so that the other must have every acknowledged write.
func destroyLeader(r *rig.Run, replace leaderReplacement) {
	const workers, each = 4, 40
	c, names := r.Cluster(), workload.Keys(100)
	leader, successor, third := findRoles(c)
	c.Node(third).KillAsFault("kill -9")
	if !hasQuorum(c, cause.QuorumChecker, "%s is down, but the other two are a quorum", rig.NodeName(third)) {
		return
	}
	c.Leader = leader // the successor may have answered for it

	faults := workload.SpreadFaults(r, 3, workers*each/2, rig.Fault{Node: rig.NodeName(successor), Text: "its replies to the leader are lost", Do: func() {
		c.Links[rig.NodeLink{From: c.Leader, To: successor}].DropReply(2)
	}})
	faults = append(faults, rig.Fault{At: workload.LateFaultPoint(r, workers*each), Node: rig.NodeName(c.Leader), Text: "the leader is cut off, and then destroyed", Do: func() {
		reconnect := c.Isolate(c.Leader)
		r.Sleep(100 * time.Millisecond) // no other node has what it acknowledges now
		c.Kill()
		c.BreakLinks(c.Leader)
		reconnect()
		replace(c, successor, third)
		c.AwaitLeader()
	}})
	r.Load("faults", workers, workload.MixedOps(each, names), faults...)
	workload.CheckRecovery(r, workers, names...)
}

func followerReturnsTest(replace leaderReplacement) Test {
	return Test{
		Name:     "follower-returns",
		Asks:     "A follower misses some writes and comes back: does it catch up?",
		Patience: rig.OpTimeout, Checkers: catchUpCheckers(), NeedsLittleData: true,
		Run: func(r *rig.Run) {
			catchUp(r, replace, func(a absence) bool {
				return a.missWrites(returnUndisturbed, func() {
					writeOddData(r)
					r.Load("warm-up", 2, overwriteKeys(35, 0))
					r.RecordFault(rig.NodeName(a.c.Leader), "kill -9 of the leader, and restart")
					a.c.KillAndRestart(a.c.Leader) // so that it forgets how far its followers have got
					draw(r)
				})
			})
		},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				cause.CatchUpChecker: "A leader must find out where a follower's log ends and send everything after that. (If those entries have been compacted, the follower needs a snapshot.)",
			},
			Rule:           "A follower must refuse entries that would leave a gap, and must not commit past the entries it has been sent.",
			EndsInElection: true,
		},
	}
}
