package clustersim

import (
	"fmt"
	"strings"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/node"
)

// judgeLiveness checks that the clients have been served since the faults were healed. If not, it
// records what the nodes wait for, which cannot be seen later. The checker adds that to its reason.
func (w *world) judgeLiveness() {
	h := w.rec.History()
	switch w.liveness(&h).Verdict {
	case check.Pass:
		w.served = true
	case check.Violation:
		w.events = append(w.events, history.Event{At: int64(w.now), Kind: history.Note, Node: check.Liveness, Text: w.standstill()})
	}
}

// liveness is the checker for recovery. Once it has passed, no later operation can change that.
func (w *world) liveness(h *history.History) check.Finding {
	if w.served {
		return check.Finding{Checker: "liveness", Verdict: check.Pass}
	}
	return check.Live(w.plan.Work.Clients, 3, w.plan.Times.Live.time())(h)
}

// standstill says who leads and what each node waits for, in every group that w knows of.
func (w *world) standstill() string {
	groups := w.groups
	if groups == nil {
		groups = []*world{w}
	}

	var all []string
	for _, g := range groups {
		var nodes []describe.Node
		for _, h := range g.all {
			if !h.absent {
				nodes = append(nodes, h.describe())
			}
		}
		all = append(all, describe.Cluster(nodes))
	}
	return strings.Join(all, " ")
}

func (h *host) describe() describe.Node {
	n, p := describe.Node{Name: h.w.name + h.name}, h.process
	if p == nil {
		return n
	}
	n.Role, n.Term = p.role(), p.Term.String()
	r := p.Replication
	if r == nil {
		return n
	}

	n.Last, n.Committed, n.Applied = p.Log.Last().Index, p.CommitIndex, p.LastApplied
	n.Pending, n.Alarm = r.Pending(), p.Guard.Alarm()
	if r.Leader() != 0 {
		n.Leader, n.Behind = h.w.name+r.Leader().String(), r.ReadResult(nil).Behind
	}
	if f := p.Failover; f != nil {
		if e, elects := f.Elector.(interface{ CandidateTerm() node.Term }); elects && e.CandidateTerm() != 0 {
			n.Role, n.Term = "candidate", e.CandidateTerm().String()
		}
	}
	if f := p.Failover; f != nil && p.Leads && f.Elector.Refusal() != nil {
		n.Alarm = fmt.Sprint("it refuses all writes: ", f.Elector.Refusal())
	}
	return n
}
