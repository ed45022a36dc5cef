package stages

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/rig/workload"
	"zeyrho/harness/util/slicesx"
)

func fiveNodesTest() Test {
	const workers = 4
	return Test{
		Name:     "five-nodes",
		Asks:     "Five nodes, of which two are cut off and two die, on a network that drops, delays and duplicates messages: do clients see consistent data?",
		Topology: new(topology.NewGroup("", 5)), Run: func(r *rig.Run) { disruptFiveNodes(r, workers) },
		Checkers: []check.Checker{workload.AnsweredWithoutFaults, workload.Liveness(workers), check.Coverage(check.Need{OK: 60})},
	}
}

// disruptFiveNodes replaces the leader twice while the network misbehaves. Each time, the other three
// nodes are only just a quorum.
func disruptFiveNodes(r *rig.Run, workers int) {
	c, names := r.Cluster(), workload.Keys(4)
	requireTraffic(c)
	if !messagesReadable(c) {
		skipUnreadableMessages(r)
		return
	}

	var minority []int
	var heal func()
	work := func(w *rig.Worker) {
		w.Impatient = true
		workload.MixedOps(30, names)(w)
	}
	r.Load("faults", workers, work,
		rig.Fault{Node: "network", Text: "from now on, messages are dropped, delayed and duplicated", Do: func() {
			tap(c).SetPolicy(unreliablePolicy(r.Seed))
		}},
		rig.Fault{At: 25, Node: "network", Text: "the leader and one follower are cut off from the other three", Do: func() {
			minority = leaderAndFollower(c)
			heal = partition(c, minority)
			c.AwaitLeader(minority...)
		}},
		rig.Fault{At: 60, Node: "network", Text: "the network partition ends; kill -9 of the leader and of one follower", Do: func() {
			minority = leaderAndFollower(c)
			heal()
			for _, i := range minority {
				c.Node(i).KillAsFault("kill -9")
			}
			c.AwaitLeader()
		}},
		rig.Fault{At: 95, Node: "network", Text: "both are restarted, and the network is reliable again", Do: func() {
			c.Start(minority...)
			tap(c).SetPolicy(nil)
		}},
	)
	checkAfterHealing(r, workers, names...)
}

// leaderAndFollower returns the node that has led last, and one other node.
func leaderAndFollower(c *rig.Cluster) []int {
	leader, _ := tap(c).Leader()
	others := c.LinksFrom(leader)
	return []int{leader, others[c.R.Rand.IntN(len(others))].To}
}

// partition cuts some nodes off from the rest. It returns a function that reconnects them. Messages
// that were held up arrive then, very late.
func partition(c *rig.Cluster, some []int) (heal func()) {
	links := slices.Concat(slicesx.Map(some, c.LinksOf)...)
	across := slicesx.Filter(links, func(link rig.NodeLink) bool {
		return slices.Contains(some, link.From) != slices.Contains(some, link.To)
	})
	return c.FaultLinks("nothing arrives", across, rig.Freeze)
}

// unreliablePolicy returns a policy under which one message in three meets a mishap.
func unreliablePolicy(seed uint64) wiretap.Policy {
	var mu sync.Mutex
	rng := rand.New(rand.NewPCG(seed, 5))
	upTo := func(d time.Duration) time.Duration { return 1 + time.Duration(rng.Int64N(int64(d))) }

	return func(*raftwatch.Call) wiretap.MessageFate {
		mu.Lock()
		defer mu.Unlock()
		switch percent := rng.IntN(100); {
		case percent < 5:
			return wiretap.MessageFate{Lose: true}
		case percent < 10:
			return wiretap.MessageFate{LoseReply: true}
		case percent < 20:
			return wiretap.MessageFate{Delay: upTo(40 * time.Millisecond)}
		case percent < 25:
			return wiretap.MessageFate{Abandon: true, Delay: upTo(500 * time.Millisecond)}
		case percent < 33:
			return wiretap.MessageFate{RepeatAfter: upTo(500 * time.Millisecond)}
		default:
			return wiretap.MessageFate{}
		}
	}
}
