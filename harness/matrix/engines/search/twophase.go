package search

import (
	"fmt"
	"slices"
	"strconv"

	"zeyrho/harness/rig/check"
)

// twoPhaseCase is two transactions across two groups, a and b. Each group holds one key, named after the
// group. Both transactions read both keys before either writes, so at most one of them may happen.
type twoPhaseCase struct {
	who     string    // what the narrative calls each transaction
	before  string    // the opening of the narrative
	has     int       // the initial value of each key
	adds    [2][2]int // what each transaction adds to a and to b
	promise string    // broken unless the keys end up unchanged or as one transaction leaves them
}

// The promises of every twoPhaseCase.
const (
	honest = "a client is told what is true"
	free   = "nobody waits for the dead"
)

func twoPhaseCases() []twoPhaseCase {
	return []twoPhaseCase{{
		who: "doctor", promise: "one doctor stays on call",
		before: "a and b are 1: both doctors are on call. Each has seen that, and wants to set its own key to 0.",
		has:    1, adds: [2][2]int{{-1, 0}, {0, -1}},
	}, {
		who: "transfer", promise: "money is neither made nor lost",
		before: "a and b have 100 each. Two transfers have seen that: the first moves 1 from a to b, and the second 10 from b to a.",
		has:    100, adds: [2][2]int{{-1, 1}, {10, -10}},
	}}
}

// arrived lists, for each group, the senders of its requests in order of arrival. The outcome
// depends on nothing else, so orders that differ only in which group was faster are tried once.
type arrived struct {
	*twoPhaseCase
	at [2]string
}

// order is an order of requests. After the last request, all the senders die.
type order struct {
	arrived
	turns []int // the sender of each request
	ways  int   // how many orders it stands for
}

// tryOrders tries all orders, shortest first.
func tryOrders(w World) *Report {
	r := &Report{World: w.Name, Verdict: check.Pass}
	var level []*order
	for _, m := range w.meetings {
		level = append(level, &order{arrived{twoPhaseCase: &m}, nil, 1})
	}
	for ; ; r.Depth++ {
		var longer []*order
		known := map[arrived]*order{}
		for _, o := range level {
			r.States++
			p := o.take()
			if b := p.judge(); b != nil {
				r.Verdict, r.Promise, r.Reason, r.Steps = check.Violation, b.Promise, b.Reason, len(o.turns)
				r.Narrative = fmt.Sprintf("%s\n%s=> %v\n", o.before, &p.narrative, b)
				return r
			}
			if p.next == [3]int{-1, -1, -1} {
				r.Orders += o.ways
			}
			for who, group := range p.next {
				if group < 0 {
					continue
				}
				then := o.arrived
				then.at[group] += strconv.Itoa(who)
				if known[then] == nil {
					known[then] = &order{then, append(slices.Clone(o.turns), who), 0}
					longer = append(longer, known[then])
				}
				known[then].ways += o.ways
			}
		}
		if level = longer; len(level) == 0 {
			return r
		}
	}
}
