package clustersim

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/rig/feature"
	"zeyrho/steps/08-transactions/txn"
)

// transactionScenarios ask what only transactions can answer.
func transactionScenarios() []Scenario {
	eight := feature.Transactions.Columns()
	return []Scenario{
		{
			Name: "on-call", Question: "Two doctors are on call, and each goes home only if the other stays: is somebody always on call?",
			Judges: append(standardExcept(), "on-call"), Needs: []string{"commits", "conflicts", "new leaders"},
			columns: eight, Client: func(c *Client) { shift(c, txn.Serializable) }, generate: (*generator).survivableFaults,
		},
		{
			Name: "write-skew", Question: "Two doctors each go home only if the other stays, under snapshot isolation: is somebody always on call?",
			Broken: map[string]string{"08": "on-call"}, Fixed: map[string]string{"08": "08"},
			Why:     "Write skew, which snapshot isolation allows: each doctor saw that the other was there, and they wrote different keys. At the level serializable, one of them is told that what they saw has changed.",
			Judges:  append(standardExcept(), "on-call"),
			columns: eight, Client: func(c *Client) { shift(c, txn.Snapshot) }, generate: (*generator).survivableFaults,
		},
		{
			Name: "list-append", Question: "Transactions at both levels read and append to the same few lists: is there an order that explains what each of them saw?",
			Judges: append(standardExcept("linearizability"), "isolation"), Needs: []string{"commits", "conflicts", "new leaders"},
			columns: eight, Client: lists, generate: (*generator).survivableFaults,
		},
		{
			Name: "one-leader", Question: "Six nodes form one cluster, and clients write more than one disk can take: does it all get done?",
			Broken: map[string]string{"08": "capacity"}, Fixed: map[string]string{"08": "08"},
			Why:     "In a single group, every disk takes every write, however many nodes there are. Sharding divides the writes.",
			Judges:  strings.Fields("empty undisturbed liveness capacity"),
			columns: eight, Client: fill, generate: func(g *generator) { g.busy(1) },
		},
		{
			Name: "two-leaders", Question: "Six nodes form two groups, each with a shard of half the keys, and clients write more than one disk can take: does it all get done?",
			Judges:  strings.Fields("empty undisturbed liveness capacity"),
			columns: eight, Client: fill, generate: func(g *generator) { g.busy(2) },
		},
		{
			Name: "two-banks", Question: "Money moves between two groups, and both lose their leaders: is the total always right, and does everybody see the same data?",
			Judges: twoGroups, Needs: []string{"money transfers between groups", "conflicts", "leaders lost in group a", "leaders lost in group b", "new leaders"},
			columns: eight, Client: banks, generate: (*generator).twice,
		},
		{
			Name: "coordinator-dies", Question: "Clients die in the middle of transactions across two groups: does each happen as a whole or not at all, and does anybody wait for the dead?",
			Judges: twoGroups, Needs: []string{"money transfers between groups", "clients died", "transactions settled by commit", "transactions settled by abort", "new leaders"},
			columns: eight, Client: crashingTransfers, generate: (*generator).twice,
		},
		{
			Name: "promise-and-kill", Question: "Leaders die while transactions are prepared, and their primary loses power at all its nodes: is the total always right?",
			Judges: twoGroups, Needs: []string{"leaders lost with a prepared transaction", "transactions settled", "new leaders", "kill", "power-all"},
			columns: eight, Client: crashingTransfers, generate: (*generator).primaryAway,
		},
		{
			Name: "blocking-commit", Question: "Clients die in the middle of transactions, and nobody asks the primary how those ended: can others carry on?",
			Broken: map[string]string{"08": "blocked"}, Fixed: map[string]string{"08": "08"},
			Why:    "A prepared transaction is in doubt: it holds its keys until somebody ends it, and its coordinator is dead. In our store, whoever needs one of the keys asks the primary.",
			Judges: append(strings.Fields("empty blocked"), "bank in each transaction"), Needs: []string{"clients died"},
			columns: eight, Client: crashingTransfers, generate: func(g *generator) { g.twice(); g.Faults, g.Blocking = nil, true },
		},
	}
}

// busy divides six nodes into groups. Each disk can take 100 entries a second, and during the rush
// the clients want to write 150.
func (g *generator) busy(groups int) {
	g.cluster(6/groups, 0)
	g.Groups, g.Entry, g.Snapshot = groups, Span(10*ms), 1<<20
	g.Work.Clients, g.Work.Rate, g.Work.Rush = 30, 75, 2
	g.Times.Faults = Span(4 * sec)
}

// fill writes a key in one of the groups.
func fill(c *Client) { c.Txn(txn.Serializable, func(x *Tx) { x.Put(pick(c), c.Value()) }) }

// twoGroups are the promises that several groups make to clients: there is one order of all
// transactions and reads, and nobody waits for the dead. Versions are not judged, because each
// group has its own.
var twoGroups = append(strings.Fields("empty undisturbed liveness isolation blocked"), "bank in each transaction")

// twice makes two groups, gives each its share of the faults, and kills the leader of each.
func (g *generator) twice() {
	g.survivableFaults()
	g.Groups, g.Work.Rate = 2, 100
	for group := range g.Groups {
		g.killLeader()
		g.aimAt(group)
	}
}

// killLeader kills the leader early, before other faults can have deposed it, and keeps it away for
// longer than an election takes.
func (g *generator) killLeader() {
	g.at(g.between(0, 500*ms), Fault{Kind: Kill, Node: leader, For: Span(g.between(sec, 2*sec))})
}

// aimAt lets the latest fault strike the first of two groups, 0, or the second; see world.faults.
func (g *generator) aimAt(group int) {
	f := &g.Faults[len(g.Faults)-1]
	f.Draw = f.Draw&^(1<<20) | uint64(group)<<20
}

// primaryAway kills the leaders of both groups in the middle of their work. The first group, which is
// the primary of every transaction that spans both, also loses power at all its nodes.
func (g *generator) primaryAway() {
	g.Groups, g.Work.Clients, g.Work.Rate, g.Work.Numbered = 2, 7, 100, 50
	g.often(4+g.rng.IntN(4), faultSpec{kind: Kill, who: leader, length: span(50*ms, sec), ops: 20})
	g.at(g.between(sec, 3*sec), Fault{Kind: PowerAll, For: Span(g.between(sec, 5*sec))})
	g.aimAt(0)
}

// crashingTransfers is like banks, but some clients die in the middle of a transaction.
func crashingTransfers(c *Client) {
	if c.client.w.rush && c.IntN(3) == 0 {
		c.dies = 1 + c.IntN(5)
	}
	banks(c)
}

// banks moves money between the groups, or appends to lists in both. Others only read.
func banks(c *Client) {
	switch c.Number % 3 {
	case 0:
		c.Txn(txn.Serializable, pay)
	case 1:
		c.Txn(txn.Serializable, func(x *Tx) {
			for range 1 + c.IntN(3) {
				c.values++
				key := pick(c)
				x.Put(key, strings.TrimSpace(fmt.Sprintf("%s %d%03d%03d", x.Get(key), 1+c.Number, c.Round, c.values)))
			}
		})
	default:
		c.Read(pick(c))
	}
}

// pick draws a list. Each group has three.
func pick(c *Client) string { return []string{"a", "z"}[c.IntN(2)] + strconv.Itoa(c.IntN(3)) }

// survivableFaults has a few clients fight over a few keys, under the faults that step 07 can survive.
func (g *generator) survivableFaults() {
	g.Work.Clients, g.Work.Rate, g.Work.Numbered = 7, 200, 50
	g.swarm(badLinks, badClients, kills, powers, pauses, handOvers, lostDisks)
	if g.mustMeetNeeds() {
		g.killLeader()
	}
}

// shift has a doctor come on call or, if the other doctor is there, go home. There are two wards.
// In one, the doctors look each other up by name; in the other, they scan for whoever is there. The
// remaining clients watch.
func shift(c *Client, l txn.Level) {
	wards := []string{"on-call-a-", "on-call-b-"}
	if c.Number >= 4 {
		c.Scan(wards[c.IntN(2)])
		return
	}
	ward := wards[c.Number/2]
	me := ward + strconv.Itoa(c.Number%2)
	c.Txn(l, func(x *Tx) {
		switch there := x.All(ward, c.Number >= 2); {
		case there[me] == "":
			x.Put(me, c.Value())
		case len(there) == 2:
			x.Delete(me)
		}
	})
}

// lists reads lists and appends to them. There are ten at a time: every four rounds, five
// give way to new ones.
func lists(c *Client) {
	c.Txn(txn.Level(c.IntN(2)), func(x *Tx) {
		for range 1 + c.IntN(4) {
			some := fmt.Sprintf("list-%d-", c.Round/4+c.IntN(2))
			key := some + strconv.Itoa(c.IntN(5))
			switch c.IntN(6) {
			case 0:
				x.All(some, true)
			case 1, 2:
				x.Get(key)
			default:
				c.values++
				x.Put(key, strings.TrimSpace(fmt.Sprintf("%s %d%03d%03d", x.Get(key), 1+c.Number, c.Round, c.values)))
			}
		}
	})
}

// pay moves money as transfer does, but in one transaction.
func pay(x *Tx) {
	from, to, amount := x.client.IntN(4), x.client.IntN(4), 1+x.client.IntN(5)
	holds := x.All("acct-", x.client.IntN(2) == 0)
	if from != to {
		x.set("acct-"+strconv.Itoa(from), holds["acct-"+strconv.Itoa(from)], -amount)
		x.set("acct-"+strconv.Itoa(to), holds["acct-"+strconv.Itoa(to)], amount)
	}
}

// payAfterOthers returns a payment that scans the accounts, and at its first attempt then waits while others pay.
func payAfterOthers() func(*Tx) {
	pause := 200 * ms
	return func(x *Tx) {
		holds := x.All("acct-", true)
		x.client.Sleep(pause)
		pause = 0
		x.set("acct-0", holds["acct-0"], -1)
		x.set("acct-1", holds["acct-1"], 1)
	}
}

// set sets key to old plus more. An empty old counts as 0, and a result of 0 deletes the key.
func (x *Tx) set(key, old string, more int) {
	n, _ := strconv.Atoi(old)
	if n += more; n == 0 {
		x.Delete(key)
		return
	}
	x.Put(key, strconv.Itoa(n))
}

// order moves money in two transactions: the first writes down what an account will hold, and the
// second carries that out. In between, other clients may have done both.
func order(x *Tx) {
	if planned := x.Get("order"); planned == "" {
		x.set("order", x.Get("acct-a"), 1)
		x.client.Sleep(time.Duration(x.client.IntN(200)) * ms)
	} else {
		x.set("acct-a", planned, 0)
		x.set("acct-b", x.Get("acct-b"), -1)
		x.Delete("order")
	}
}
