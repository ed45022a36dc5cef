package hang

import "fmt"

// ExamineStart reports on a node whose start has stalled. why can follow "did not start:". The node may not survive that.
func ExamineStart(n Node, why error, listensElsewhere bool) *Report {
	r := &Report{node: n, Hangs: true}
	r.askForStacks()
	r.stalledStart = fmt.Sprintf("hangs before it listens: %v. It uses almost no CPU, and the judge sees no build or download that it could be waiting for.", why)
	if listensElsewhere {
		r.stalledStart = fmt.Sprintf("is idle, and no client can reach it: %v.", why)
	}
	return r
}
