package clustersim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/feature"
)

// generator is a plan that is still being drawn.
type generator struct {
	*Plan
	rng          *rand.Rand
	needs        []string // see Scenario.Needs
	readsNoLog   bool     // the nodes keep their recent entries in memory: see tearWrites
	driftBounded bool     // the clocks are within bounds already: see boundClockDrift
}

// newGenerator returns the plan that all scenarios start from: a small cluster, a few clients, and
// acknowledgement by a majority.
func newGenerator(name, column string, seed uint64) *generator {
	g := &generator{Plan: &Plan{Scenario: name, Column: column, Seed: seed}, rng: rand.New(rand.NewPCG(seed, forFaults<<32))}
	g.cluster(3+2*g.rng.IntN(2), 0)
	g.Segment = []int64{4 << 10, 64 << 10, 1 << 20}[g.rng.IntN(3)]
	g.Snapshot, g.Keep = int64(8+g.rng.IntN(64))<<10, 1+g.rng.IntN(100)
	g.Work = Workload{
		Clients: 4 + g.rng.IntN(6), Keys: 3 + g.rng.IntN(5), Rate: 100 + g.rng.IntN(200), Size: 10 + g.rng.IntN(100),
		Writes: 40 + g.rng.IntN(40), Numbered: 50, Session: 20, Stale: 10, Cold: 20, Odd: 3,
	}
	if g.elects() {
		g.Work.Anywhere = 20
		if g.votes() && g.rng.IntN(3) == 0 {
			g.Lease = Span(300 * ms)
		}
	}
	g.Times = Times{WarmUp: Span(time.Second), Faults: Span(8 * time.Second), Settle: Span(2 * time.Second), Live: Span(3 * time.Second)}
	return g
}

// cluster sets the number of nodes and acks. Zero acks means a majority.
func (g *generator) cluster(nodes, acks int) { g.Nodes, g.Acks = nodes, cmp.Or(acks, nodes/2+1) }

// elects reports whether the nodes replace a leader by themselves, without an operator.
func (g *generator) elects() bool { return feature.Failover.In(g.Column) }

// votes reports whether they do so by an election, and not through a control plane.
func (g *generator) votes() bool { return slices.Contains(electing, g.Column) }

// mustMeetNeeds reports whether this plan must have every fault that its scenario needs. One seed in
// four must, so that no cell depends on luck. The others draw freely.
func (g *generator) mustMeetNeeds() bool { return g.Seed%4 == 2 }

// oneOf calls one of the variants. Seeds take them in turn, seed 1 the second.
func (g *generator) oneOf(variants ...func()) { variants[g.Seed%uint64(len(variants))]() }

// anyAcks draws the number of disks that must acknowledge a write.
func (g *generator) anyAcks() { g.Acks = 1 + g.rng.IntN(g.Nodes) }

// faultSpec is a kind of fault that a scenario allows, and how bad it may get.
type faultSpec struct {
	kind   Kind
	who    string // the victim: leader, follower, controller, or "any" to draw one each time
	most   int    // how often, at most
	size   [2]int
	length [2]time.Duration
	ops    int // it may strike up to this many disk operations later; see Fault.Op
}

// swarm draws faults. Each kind is switched on with a chance of one half, and its strength is drawn
// too. Faults that always came together would hide bugs that show only when one comes alone.
func (g *generator) swarm(chances ...[]faultSpec) {
	all := slices.Concat(chances...)
	sure := g.rng.IntN(len(all)) // so that there is at least one
	for i, c := range all {
		isNeeded := g.mustMeetNeeds() && slices.Contains(g.needs, string(c.kind))
		on := g.rng.IntN(2) == 0 || i == sure || isNeeded
		for range 1 + g.rng.IntN(c.most) {
			f := g.fault(c)
			if isNeeded && c.who == "any" && f.To != "" { // two roles may be one node, or none
				f.Node, f.To = "n1", []string{"n2", "n3"}[f.Draw%2]
			}
			if on {
				g.Faults = append(g.Faults, f)
			}
		}
	}
}

// fault draws one fault.
func (g *generator) fault(c faultSpec) Fault {
	f := Fault{Kind: c.kind, At: Span(g.between(0, g.Times.Faults.time())), For: Span(g.between(c.length[0], c.length[1]))}
	f.Size = c.size[0] + g.rng.IntN(c.size[1]-c.size[0]+1)
	f.Draw = g.rng.Uint64() >> 12 // small enough for any JSON reader
	f.Node = g.name(c.who)
	if c.kind == Cut || c.kind == Flap {
		f.To = g.name("any")
	}
	if c.ops > 0 && g.rng.IntN(3) > 0 {
		f.Op = 1 + g.rng.IntN(c.ops)
	} else if c.ops < 0 {
		f.Op = -1 - g.rng.IntN(-c.ops)
	}
	return f
}

// name draws a node.
func (g *generator) name(who string) string {
	if who != "any" {
		return who
	}
	names := strings.Fields("leader leader leader follower follower n1 n2 n3 n4 n5")
	return names[g.rng.IntN(5+g.Nodes)]
}

// between draws a time, in whole milliseconds.
func (g *generator) between(from, to time.Duration) time.Duration {
	return from + time.Duration(g.rng.Int64N(int64((to-from)/time.Millisecond)+1))*time.Millisecond
}

// at adds a fault at a fixed time.
func (g *generator) at(t time.Duration, f Fault) {
	f.At = Span(t)
	f.Draw = g.rng.Uint64() >> 12
	g.Faults = append(g.Faults, f)
}

// boundClockDrift keeps every clock within ten percent of the correct rate, however many faults
// coincide: that is the drift a lease allows for. A lease promises nothing if a clock stops, so
// only the control plane's clock may stop. That merely makes it wait too long.
func (g *generator) boundClockDrift() {
	if !feature.ControlPlane.In(g.Column) {
		g.Faults = slices.DeleteFunc(g.Faults, func(f Fault) bool { return f.Kind == Freeze })
	}
	for i := range g.Faults {
		switch f := &g.Faults[i]; f.Kind {
		case Drift:
			f.Size /= 6
		case Freeze:
			f.Node = controller
		}
	}
}

// done returns the finished plan, with its faults in order.
func (g *generator) done() Plan {
	if !g.driftBounded && (feature.ControlPlane.In(g.Column) || g.Lease > 0) {
		g.boundClockDrift()
	}
	if g.elects() {
		g.Acks = g.Nodes/2 + 1
		g.Faults = slices.DeleteFunc(g.Faults, func(f Fault) bool { return slices.Contains(operated, f.Kind) })
	}
	g.Faults = slices.DeleteFunc(g.Faults, func(f Fault) bool { return f.At > g.Times.Faults }) // all is healed by then
	slices.SortStableFunc(g.Faults, func(a, b Fault) int { return int(a.At - b.At) })
	return *g.Plan
}

const (
	ms  = time.Millisecond
	sec = time.Second
)

func span(from, to time.Duration) [2]time.Duration { return [2]time.Duration{from, to} }

// The faults of the network, the clients' links, processes, disks and clocks.
var (
	badLinks = []faultSpec{
		{kind: Loss, most: 2, size: [2]int{1, 200}, length: span(sec, 5*sec)},
		{kind: Twice, most: 2, size: [2]int{1, 200}, length: span(sec, 5*sec)},
		{kind: Late, most: 2, size: [2]int{1, 300}, length: span(sec, 5*sec)},
		{kind: Cut, who: "any", most: 4, length: span(100*ms, 2*sec)},
		{kind: Flap, who: "any", most: 3, length: span(500*ms, 3*sec)},
		{kind: Split, who: "any", most: 2, size: [2]int{1, 2}, length: span(100*ms, 2*sec)},
		{kind: SlowLink, who: "any", most: 2, size: [2]int{2, 100}, length: span(100*ms, 2*sec)},
	}
	oneWay = []faultSpec{
		{kind: Cut, who: "any", most: 4, length: span(100*ms, 3*sec)},
		{kind: Deaf, who: "any", most: 2, length: span(100*ms, 3*sec)},
		{kind: Mute, who: "any", most: 2, length: span(100*ms, 3*sec)},
		{kind: Bridge, who: "any", most: 2, length: span(100*ms, 3*sec)},
	}
	badClients = []faultSpec{
		{kind: LoseRequest, most: 2, size: [2]int{1, 100}, length: span(sec, 5*sec)},
		{kind: LoseReply, most: 2, size: [2]int{1, 100}, length: span(sec, 5*sec)},
		{kind: LateClients, most: 2, size: [2]int{1, 300}, length: span(sec, 5*sec)},
	}
	kills  = []faultSpec{{kind: Kill, who: "any", most: 4, length: span(50*ms, 2*sec), ops: 20}}
	powers = []faultSpec{
		{kind: Power, who: "any", most: 4, length: span(50*ms, 2*sec), ops: 20},
		{kind: PowerAll, most: 2, length: span(100*ms, 2*sec)},
	}
	publishing = []faultSpec{{kind: Power, who: "any", most: 30, length: span(10*ms, 200*ms), ops: -8}}
	pauses     = []faultSpec{{kind: Pause, who: "any", most: 3, length: span(50*ms, 2*sec)}}
	badDisks   = []faultSpec{
		{kind: SlowDisk, who: "any", most: 2, size: [2]int{2, 50}, length: span(100*ms, 3*sec)},
		{kind: DiskError, who: "any", most: 2, size: [2]int{1, 3}, ops: 20},
		{kind: DiskFull, who: "any", most: 2, size: [2]int{1, 20}, ops: 20},
		{kind: ShortWrite, who: "any", most: 2, size: [2]int{1, 3}, ops: 20},
		{kind: FailedSync, who: "any", most: 2, size: [2]int{1, 3}, ops: 20},
	}
	batches   = []faultSpec{{kind: Batches, most: 2, size: [2]int{10, 300}, length: span(sec, 5*sec)}}
	badClocks = []faultSpec{
		{kind: Drift, who: "any", most: 3, size: [2]int{-100_000, 100_000}, length: span(sec, 5*sec)},
		{kind: Freeze, who: "any", most: 3, length: span(100*ms, sec)},
	}
	takeovers  = []faultSpec{{kind: Takeover, most: 3}}
	handOvers  = []faultSpec{{kind: HandOver, who: leader, most: 3}}
	lostPlanes = []faultSpec{
		{kind: Kill, who: controller, most: 2, length: span(50*ms, 2*sec), ops: 20},
		{kind: Power, who: controller, most: 2, length: span(50*ms, 2*sec), ops: 20},
		{kind: Pause, who: controller, most: 2, length: span(50*ms, 2*sec)},
		{kind: DiskGone, who: controller, most: 1, length: span(50*ms, 2*sec)},
	}
	lostDisks = []faultSpec{{kind: DiskGone, who: "any", most: 2, length: span(200*ms, 3*sec)}}
)
