package matrix

import (
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

// The scenarios in this file disturb the links between nodes.

func badNetwork() Scenario {
	return Scenario{
		Name: "bad-network",
		Asks: "Messages between nodes are delayed, lost, cut short and corrupted, and a follower restarts: do all nodes end up with the same data?",
		Cells: forColumns(clustered, Cell{
			World: Real, Expect: Pass, Run: injectLinkFaults,
			Checkers: workload.With(workload.With(workload.DurableCheckers(4), convergenceCheckers...), check.Coverage(check.Need{
				OK: 200, Faults: []string{"slow", "a thin line", "bits are flipped", "connections break", "messages are cut short", "nothing arrives", "restart", "old connections are dead"},
			})),
		}),
	}
}

// linkFault is something that can go wrong on the links between the leader and a follower.
type linkFault struct {
	what string
	do   func(*real.Proxy)
	met  func(real.Counts) int // how often it has hit a message; nil if that cannot be counted
}

var linkFaults = []linkFault{
	{"slow: 15 ms", func(p *real.Proxy) {
		p.Delay(real.ToServer, 15*time.Millisecond)
		p.Delay(real.ToClient, 5*time.Millisecond)
	}, nil},
	{"a thin line: 20 KB a second", func(p *real.Proxy) { p.Trickle(real.ToServer, 20_000) }, nil},
	{"bits are flipped", func(p *real.Proxy) { p.Flip(real.ToServer, 400) }, func(c real.Counts) int { return c.Flipped }},
	{"messages are cut short", func(p *real.Proxy) { p.BreakAfter(real.ToServer, 1500) }, func(c real.Counts) int { return c.Broken }},
	{"nothing arrives", rig.Freeze, nil},
}

// injectLinkFaults applies every linkFault in random order, each to one follower. Along the way, a
// follower restarts and connections flap. The other follower is left alone, so there is always a
// majority. In the end the old connections go dead for good: only those who open new ones can carry
// on.
func injectLinkFaults(r *rig.Run) {
	const workers = 4
	c, each := r.Cluster(), r.Scaled(100)
	repair := func() {}
	var faults []rig.Fault
	at := workload.FaultPoints(r, len(linkFaults)+2, workers*each)
	add := func(node int, text string, do func()) {
		faults = append(faults, rig.Fault{At: at[len(faults)], Node: rig.NodeName(node), Text: text, Do: do})
	}
	for _, n := range r.Rand.Perm(len(linkFaults)) {
		d, f := linkFaults[n], 2+r.Rand.IntN(2)
		add(f, d.what+", between it and the leader", func() {
			repair()
			repair = c.FaultLinks(d.what, []rig.NodeLink{{From: 1, To: f}, {From: f, To: 1}}, d.do)
			if p := c.Links[rig.NodeLink{From: 1, To: f}]; d.met != nil {
				r.Await("the fault hits a message", func() bool { return d.met(p.Counts()) > 0 })
			}
		})
		switch len(faults) {
		case 2:
			add(f, "restart of a follower, while that lasts", func() { c.KillAndRestart(f) })
		case 5:
			add(f, "connections break, again and again", func() {
				for range 5 {
					c.Links[rig.NodeLink{From: 1, To: f}].Break()
					c.Links[rig.NodeLink{From: f, To: 1}].Break()
					r.Sleep(10 * time.Millisecond)
				}
			})
		}
	}
	r.Load("faults", workers, workload.WithCounting(2, each, func(w *rig.Worker) {
		w.Pad = 200 // longer messages are easier to damage
		workload.MixedOps(each, workload.Keys(3))(w)
	}), faults...)
	repair()
	forget(c)
	workload.CheckRecovery(r, workers, append(workload.Keys(3), "counter")...)
}

// forget makes connections go dead for good: all the clients' connections, and those between one
// follower and the other nodes.
func forget(c *rig.Cluster) {
	c.AwaitLeader()
	_, f := c.Followers() // not the node that clients try next: they have little patience
	c.R.RecordFault(rig.NodeName(f), "old connections are dead for good: its own and the clients'")
	old := slices.Clone(c.ClientProxies)
	for _, w := range c.LinksOf(f) {
		old = append(old, c.Links[w])
	}
	for _, p := range old {
		p.Forget()
	}
	c.R.Await("the leader has had a connection to it", func() bool { return c.Links[rig.NodeLink{From: c.Leader, To: f}].Forget() > 0 })
}

func followerReads() Scenario {
	return Scenario{
		Name: "follower-reads",
		Asks: "You write to the leader and read from a follower that lags behind: do you get the newest value? Do you ever go back in time?",
		Cells: forColumns(clustered, Cell{
			World: Real, Expect: Fails, FixedBy: "07", Checker: "linearizability", Run: readBehind,
			Checkers: workload.With([]check.Checker{
				check.Answered("start", "warm-up", "faults", check.Liveness, check.Quiet), workload.Linearizable, check.Session, check.Durable, check.Versions, check.Once, workload.Liveness(4),
				check.Coverage(check.Need{OK: 150, Faults: []string{"slow"}}),
			}, convergenceCheckers...),
			Why: "A stale read: a follower answers from its own copy, and the leader may have moved on. A client that carries along what it has seen never goes back in time (monotonic reads), but it may miss a write that others already know about.",
		}),
	}
}

// readBehind has two users read from a lagging follower and write through it, while two others use
// the leader.
func readBehind(r *rig.Run) {
	const workers = 4
	c := r.Cluster()
	r.Load("warm-up", 2, workload.MixedOps(20, workload.Keys(3)))
	repair := c.FaultLinks("slow: 30 ms", []rig.NodeLink{{From: 1, To: 2}}, func(p *real.Proxy) { p.Delay(real.ToServer, 30*time.Millisecond) })
	var done atomic.Int64
	r.Load("faults", workers, func(w *rig.Worker) {
		if w.N%2 == 0 {
			w.KnownNodes, w.Level = []int{2}, readLevelOfAnyNode(r)
			workload.ReadALot(w, r.Scaled(40), workload.Keys(3))
			done.Add(1)
			return
		}
		for done.Load() < 2 && r.Ctx.Err() == nil {
			workload.MixedOps(5, workload.Keys(3))(w)
			r.Sleep(2 * time.Millisecond)
		}
	}, rig.Fault{At: 100, Node: "n2", Text: "kill -9, and restart", Do: func() { c.KillAndRestart(2) }})
	repair()
	workload.CheckRecovery(r, workers, workload.Keys(3)...)
}

// readLevelOfAnyNode returns the strongest read level that every node can serve.
func readLevelOfAnyNode(r *rig.Run) string {
	if hasFailover(r) {
		return "linearizable"
	}
	return "session"
}
