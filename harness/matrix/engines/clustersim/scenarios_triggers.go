package clustersim

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/txn"
)

// triggerScenarios have the coincidences that chance does not bring about.
func triggerScenarios() []Scenario {
	return []Scenario{
		{
			Name:     "worst-moment",
			Question: "Faults strike just as a message leaves or arrives, a role changes or a file is written: is anything lost, and does any node act without evidence?",
			Judges:   append(standardExcept(), "scan", evidence), Needs: []string{triggers, "repeat", "hold", "drop", "power"},
			Quick: 40, generate: func(g *generator) { g.withTriggeredFaults((*generator).restless, 10) },
		},
		{
			Name:     "short-reigns",
			Question: "A new leader is cut off after its first entry, or the end of a log is corrupted: does every node still know what it has, and what the others have?",
			Judges:   append(standardExcept(), evidence), Needs: []string{atTrigger(Split), "rot-end", "tails cut"},
			Quick: 16, generate: (*generator).shortReigns,
		},
		{
			Name: "odd-transactions", columns: feature.Transactions.Columns(),
			Question: "Transactions over two groups only delete, or scan from anywhere, while faults strike at the worst moment: does each see its own writes, and all or nothing of the others?",
			Judges:   strings.Fields("empty liveness " + evidence), Needs: []string{triggers, "clients died"},
			Quick: 3, Client: oddTransactions, generate: func(g *generator) { g.withTriggeredFaults((*generator).twoSmallGroups, 4) },
		},
	}
}

// restless makes a cluster do everything it can, as often as possible: change its leader and
// its members, write and transfer snapshots, and answer reads at all levels. The load is light, so
// that many seeds take little time.
func (g *generator) restless() {
	column := uint64(slices.Index(Columns(), g.Column))
	g.rng = rand.New(rand.NewPCG(g.Seed, forFaults<<32|(1+column))) // the columns share most of their code, so each gets other plans
	g.Work.Clients, g.Work.Rate, g.Work.Keys, g.Work.Size = 4, 60, 3, 30
	g.Work.Cold, g.Work.Odd = 50, 20
	g.Segment = []int64{512, 4 << 10}[g.rng.IntN(2)]
	g.Snapshot, g.Keep = int64(1+g.rng.IntN(3))<<9, 1+g.rng.IntN(5)
	g.Jobs = Span(g.between(0, 60*ms)) * Span(g.rng.IntN(3))
	g.Batch = g.rng.IntN(2) * (50 + g.rng.IntN(200))
	g.Times = Times{WarmUp: Span(300 * ms), Faults: Span(8 * sec), Settle: Span(3 * sec), Live: Span(2 * sec)}
	if g.Seed%80 == 47 { // now and then, the values are large enough for the real limits
		g.cluster(3, 0)
		g.Work.Rate, g.Work.Keys, g.Work.Writes, g.Work.Size = 24, 6, 70, 150_000
		g.Segment, g.Batch = 1<<20, 0
	}

	g.often(3, faultSpec{kind: Kill, who: follower, length: span(300*ms, sec)}) // it may need a snapshot afterwards
	g.newcomers()
	if !g.elects() {
		g.often(2, faultSpec{kind: Takeover})
		return
	}

	g.often(2, faultSpec{kind: HandOver, who: leader})
	g.often(1, faultSpec{kind: Campaign, who: follower})
	g.often(1, faultSpec{kind: Meddle, who: "any"})
	g.often(1, faultSpec{kind: Retire, who: "any", length: span(ms, 300*ms)})
	g.often(1, faultSpec{kind: Split, who: leader, size: [2]int{1, 2}, length: span(600*ms, 1500*ms)})
	if feature.ControlPlane.In(g.Column) {
		g.swarm(lostPlanes)
	} else {
		g.Lease = Span(400*ms) * Span(g.rng.IntN(2))
	}
}

// often adds n faults at random times.
func (g *generator) often(n int, spec faultSpec) {
	for range n {
		g.Faults = append(g.Faults, g.fault(spec))
	}
}

// newcomers lets up to two nodes join. Where the members can change, each may replace another.
func (g *generator) newcomers() {
	if !feature.Learners.In(g.Column) {
		return
	}
	g.Learners = g.rng.IntN(3)
	for n := range g.Learners {
		at := g.between(0, 4*sec)
		g.at(at, Fault{Kind: Join, Node: fmt.Sprintf("n%d", g.Nodes+n+1), Size: 1})
		if g.elects() && g.rng.IntN(2) == 0 {
			g.at(at+g.between(0, 3*sec), Fault{Kind: Leave, Node: g.name("any"), For: Span(g.between(0, 2*sec))})
		}
	}
}

// twoSmallGroups has four clients use two groups whose leaders change now and then.
func (g *generator) twoSmallGroups() {
	g.cluster(3, 0)
	g.Groups, g.Work.Clients, g.Work.Rate = 2, 4, 60
	g.Snapshot, g.Keep = 2<<10, 2
	g.Times = Times{WarmUp: Span(300 * ms), Faults: Span(5 * sec), Settle: Span(3 * sec), Live: Span(3 * sec)}
	g.often(2, faultSpec{kind: HandOver, who: leader})
	g.often(2, faultSpec{kind: Kill, who: follower, length: span(300*ms, sec)})
}

// oddTransactions gives each of four clients its program.
func oddTransactions(c *Client) {
	programs := []func(*Client){ownWrites, ownWrites, flipTwins, watchTwins}
	programs[c.Number%len(programs)](c)
}

// flipTwins creates or deletes two keys together, one in each group, and sometimes dies halfway.
func flipTwins(c *Client) {
	if c.client.w.rush && c.IntN(3) == 0 {
		c.dies = 1 + c.IntN(3)
	}
	c.Txn(txn.Serializable, func(x *Tx) {
		if x.Get("a-twin") == "" {
			x.Put("a-twin", "there")
			x.Put("z-twin", "there")
			return
		}
		x.Delete("a-twin")
		x.Delete("z-twin")
	})
}

// watchTwins checks that both of those keys are there, or neither.
func watchTwins(c *Client) {
	var a, z string
	op := c.Txn(txn.Serializable, func(x *Tx) { a, z = x.Get("a-twin"), x.Get("z-twin") })
	if op.Outcome == history.OK && a != z {
		c.client.w.fail("whole transactions", "a transaction has committed that saw a-twin as %q and z-twin as %q", a, z)
	}
}

// ownWrites changes keys on both sides of the border, and on it. Then it compares a scan with what
// the same transaction has read and written, key by key.
func ownWrites(c *Client) {
	var want, got map[string]string
	prefix := []string{"", "acct-", borders[1].From}[c.IntN(3)]
	op := c.Txn(txn.Serializable, func(x *Tx) {
		want = x.All("acct-", false)
		for range 3 {
			key := "acct-" + strconv.Itoa(c.IntN(5))
			if c.IntN(3) == 0 {
				x.Delete(key)
				delete(want, key)
				continue
			}
			want[key] = c.Value()
			x.Put(key, want[key])
		}
		got = x.scan(kv.Range{Prefix: prefix, Limit: 1 + c.IntN(3)}, func(kv.Item) {})
	})

	maps.DeleteFunc(want, func(key, _ string) bool { return !strings.HasPrefix(key, prefix) })
	maps.DeleteFunc(got, func(key, _ string) bool { return strings.HasSuffix(key, "-twin") })
	if op.Outcome != history.OK {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if value, shown := got[key]; !shown || value != want[key] {
			c.client.w.fail("own writes", "in a transaction, %s is %q, but a scan of %q showed %s", key, want[key], prefix, found(value, shown))
		}
		delete(got, key)
	}
	for _, key := range slices.Sorted(maps.Keys(got)) {
		c.client.w.fail("own writes", "in a transaction, %s is absent, but a scan of %q showed %q", key, prefix, got[key])
	}
}

// found describes what a scan showed for a key.
func found(value string, shown bool) string {
	if !shown {
		return "no such key"
	}
	return strconv.Quote(value)
}
