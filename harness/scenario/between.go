package scenario

import (
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/real"
)

// The scenarios of this file disturb the ways between nodes.

func badNetwork() Scenario {
	return Scenario{
		Name:     "bad-network",
		Question: "Between the nodes messages are late, lost, cut short and changed, and followers restart: do all come to hold the same?",
		Cells: each(clustered, Cell{
			World: Real, Expect: Pass, Run: disturbWays,
			Checkers: with(with(kept(4), replicated...), check.Coverage(check.Need{
				OK: 200, Faults: []string{"slow", "a thin line", "bits are flipped", "connections break", "messages are cut short", "nothing arrives", "restart", "old connections are dead"},
			})),
		}),
	}
}

// disturbance is what can happen to the ways between the leader and a follower.
type disturbance struct {
	what string
	do   func(*real.Proxy)
	met  func(real.Counts) int // how often it has met something; nil: nobody can tell
}

var disturbances = []disturbance{
	{"slow: 15 ms", func(p *real.Proxy) {
		p.Delay(real.ToServer, 15*time.Millisecond)
		p.Delay(real.ToClient, 5*time.Millisecond)
	}, nil},
	{"a thin line: 20 KB a second", func(p *real.Proxy) { p.Trickle(real.ToServer, 20_000) }, nil},
	{"bits are flipped", func(p *real.Proxy) { p.Flip(real.ToServer, 400) }, func(c real.Counts) int { return c.Flipped }},
	{"messages are cut short", func(p *real.Proxy) { p.BreakAfter(real.ToServer, 1500) }, func(c real.Counts) int { return c.Broken }},
	{"nothing arrives", freeze, nil},
}

// disturbWays does all of them, in some order, each to one follower; a follower
// restarts meanwhile, and connections flap. The other follower is left alone, so
// that there is a majority. In the end old connections are dead, and nobody mends that:
// who opens new ones can go on.
func disturbWays(r *Run) {
	const workers = 4
	c, each := r.sys.(*cluster), r.scaled(100)
	mend := func() {}
	var faults []Fault
	at := r.drawn(len(disturbances)+2, workers*each)
	add := func(node int, text string, do func()) {
		faults = append(faults, Fault{At: at[len(faults)], Node: nodeName(node), Text: text, Do: do})
	}
	for _, n := range r.rng.Perm(len(disturbances)) {
		d, f := disturbances[n], 2+r.rng.IntN(2)
		add(f, d.what+", between it and the leader", func() {
			mend()
			mend = c.disturb(d.what, []way{{1, f}, {f, 1}}, d.do)
			if p := c.ways[way{1, f}]; d.met != nil {
				r.await("the disturbance meets a message", func() bool { return d.met(p.Counts()) > 0 })
			}
		})
		switch len(faults) {
		case 2:
			add(f, "restart of a follower, while that lasts", func() { c.bounce(f) })
		case 5:
			add(f, "connections break, again and again", func() {
				for range 5 {
					c.ways[way{1, f}].Break()
					c.ways[way{f, 1}].Break()
					r.idle(10 * time.Millisecond)
				}
			})
		}
	}
	r.load("faults", workers, func(w *worker) {
		if w.n%2 == 0 {
			increments(each, "counter")(w)
			return
		}
		w.pad = 200 // so that there is something to damage
		mixed(each, keys(3))(w)
	}, faults...)
	mend()
	c.forget()
	r.recovers(workers, append(keys(3), "counter")...)
}

// forget lets the connections of clients, and those between a follower and the others,
// go dead for good.
func (c *cluster) forget() {
	c.find()
	f := 1 + (c.leader+1)%nodes // not whom clients ask next, who have little patience
	c.r.happens(nodeName(f), "old connections are dead, and stay so: its own, and those of clients")
	old := slices.Clone(c.fronts)
	for _, w := range c.waysOf(f) {
		old = append(old, c.ways[w])
	}
	for _, p := range old {
		p.Forget()
	}
	c.r.await("the leader has had a connection to it", func() bool { return c.ways[way{c.leader, f}].Forget() > 0 })
}

func followerReads() Scenario {
	return Scenario{
		Name:     "follower-reads",
		Question: "One writes at the leader and reads at a follower, which hears of it later: is what is read the newest? Does it ever go back in time?",
		Cells: each(clustered, Cell{
			World: Real, Expect: Fails, FixedBy: "07", Checker: "linearizability", Run: readBehind,
			Checkers: with([]check.Checker{
				check.Answered("start", "warm-up", "faults", check.Liveness, check.Quiet), lin, check.Session, check.Durable, check.Versions, check.Once, living(4),
				check.Coverage(check.Need{OK: 150, Faults: []string{"slow"}}),
			}, replicated...),
			Why: "A follower answers with what it has. A client never sees less than it has seen, but it may see less than others have been told.",
		}),
	}
}

// readBehind lets two users read at a follower, which is behind, and write
// through it, while two others use the leader.
func readBehind(r *Run) {
	const workers = 4
	c := r.sys.(*cluster)
	r.load("warm-up", 2, mixed(20, keys(3)))
	mend := c.disturb("slow: 30 ms", []way{{1, 2}}, func(p *real.Proxy) { p.Delay(real.ToServer, 30*time.Millisecond) })
	var done atomic.Int64
	r.load("faults", workers, func(w *worker) {
		if w.n%2 == 0 {
			w.among, w.level = []int{2}, r.anywhere()
			w.readALot(r.scaled(40), keys(3))
			done.Add(1)
			return
		}
		for done.Load() < 2 && r.ctx.Err() == nil {
			mixed(5, keys(3))(w)
			r.idle(2 * time.Millisecond)
		}
	}, Fault{At: 100, Node: "n2", Text: "kill -9, and restart", Do: func() { c.bounce(2) }})
	mend()
	r.recovers(workers, keys(3)...)
}

// readALot reads keys and pages, and now and then writes.
func (w *worker) readALot(n int, names []string) {
	for i := range n {
		name := names[w.rng.IntN(len(names))]
		switch {
		case i%8 == 3:
			w.put(name, w.value(), nil)
		case i%8 == 7:
			w.scan("k", "", 0)
		default:
			if w.get(name).Outcome != history.OK {
				return
			}
		}
	}
}

// anywhere is the level of reads that any node answers, and that promise most.
func (r *Run) anywhere() string {
	if survives(r.cell.Column) {
		return "linearizable"
	}
	return "session"
}
