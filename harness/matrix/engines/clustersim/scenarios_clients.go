package clustersim

import (
	"strconv"
	"time"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/08-transactions/txn"
)

// everydayScenarios need no faults: clients are enough. Programs say what the clients do.
func everydayScenarios() []Scenario {
	return []Scenario{
		{
			Name: "contention", Question: "Several users write the same keys at the same moment: is anything lost?",
			Judges: append(standardExcept(), "scan", "counter"), Needs: []string{"conflicts"},
			Client: fight, generate: func(g *generator) { g.calm(10, 600) },
		},
		{
			Name: "many-processes", Question: "Many clients use one store at the same moment: do they all see the same data?",
			Judges: append(standardExcept(), "scan", "counter"), Needs: []string{"conflicts"},
			Client: fight, generate: func(g *generator) { g.calm(30, 600) },
		},
		{
			Name: "client-paused", Question: "One client is paused between its read and its write: do the others have to wait for it?",
			Judges: append(standardExcept(), "counter", "gap"), Needs: []string{"conflicts", "client sleeps"},
			Client:   hesitate,
			generate: func(g *generator) { g.calm(5, 200); g.Times.Faults, g.Gap = Span(3*sec), Span(sec) },
		},
		{
			Name: "multi-key", Question: "Money moves between two keys while other clients read them: is the total always right?",
			Broken: map[string]string{"05": "bank", "06": "bank", "07-controlplane": "bank", "07-election": "bank"},
			Fixed:  map[string]string{"05": "08", "06": "08", "07-controlplane": "08", "07-election": "08"},
			Why:    "Without a transaction, moving money from one key to another takes two commands, and anybody who looks in between sees the wrong total.",
			Judges: append(standardExcept(), "bank"), alsoNeeds: inColumns(feature.Transactions.Columns(), "money transfers"),
			Client: transfer, generate: func(g *generator) {
				if feature.Transactions.In(g.Column) {
					g.survivableFaults()
					return
				}
				g.calm(5, 200)
			},
		},
	}
}

// calm has no faults and keeps every client busy.
func (g *generator) calm(clients, rounds int) {
	g.Work.Clients, g.Work.Rate = clients, rounds
	g.Times = Times{WarmUp: Span(200 * ms), Faults: Span(sec), Live: Span(sec)}
}

// fight writes keys that nine other clients write too. With more, no checker could find the order.
func fight(c *Client) {
	seen := c.Get("k" + strconv.Itoa(c.Number/10*10+c.IntN(3)))
	switch c.IntN(5) {
	case 0:
		c.Put(seen.Key, c.Value())
	case 1:
		c.Replace(seen, c.Value())
	case 2:
		c.Delete(seen)
	case 3:
		c.Scan("k")
	default:
		if c.Number < 10 {
			add(c, "counter", 1)
		}
	}
}

// hesitate adds one to a counter. Once, one client pauses between its read and its write.
func hesitate(c *Client) {
	seen := c.Get("counter")
	if c.Number == 0 && c.Round == 20 {
		c.Sleep(2 * time.Second)
	}
	c.Replace(seen, plus(seen, 1))
}

// transfer moves money from one account to the next. All accounts start at zero and may go
// negative, so their total is always zero.
func transfer(c *Client) {
	if c.Number%2 == 0 {
		c.Scan("acct-")
		return
	}
	if feature.Transactions.In(c.client.w.plan.Column) {
		if c.Number == 1 && c.Round%4 == 0 {
			c.Txn(txn.Serializable, payAfterOthers())
			return
		}
		c.Txn(txn.Level(c.IntN(2)), []func(*Tx){pay, pay, order}[c.IntN(3)])
		return
	}
	from, amount := c.IntN(4), 1+c.IntN(5)
	add(c, "acct-"+strconv.Itoa(from), -amount)
	add(c, "acct-"+strconv.Itoa((from+1)%4), amount)
}

// add adds n to a number, and retries if another client was faster.
func add(c *Client, key string, n int) {
	for {
		seen := c.Get(key)
		if c.Replace(seen, plus(seen, n)).Status != history.Conflict {
			return
		}
	}
}

func plus(seen history.Op, n int) string {
	old, _ := strconv.Atoi(seen.Value) // an absent key counts as 0
	return strconv.Itoa(old + n)
}
