package script

import (
	"fmt"
	"slices"

	"zeyrho/harness/lab/promotion"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
)

// promote promotes m or, if that is nil, does as the shell's "promote longest".
func (s Line) promote(m *Member) error {
	if m == nil {
		return s.promoteLongest()
	}
	if m.Node == nil {
		return fmt.Errorf("%v is down", m.ID)
	}
	if m.Node.Promote == nil {
		return fmt.Errorf("%v is not a server, so it cannot become leader", m.ID)
	}
	return s.Begin(m, s.Promote(m))
}

// promoteLongest promotes the node whose log is most up to date.
//
// The shell first fences the nodes in a term of its own, so that their logs cannot change. Here no message
// is delivered during a verb, so the nodes enter the new leader's term directly, and no term is skipped.
func (w *World) promoteLongest() error {
	up := w.runningVoters()
	nodes := slicesx.Map(up, func(m *Member) promotion.Node { return promotion.Of(m.Replication) })

	choice, err := promotion.Longest(nodes, promotion.Requests{
		Fence: func(n promotion.Node) (promotion.Node, error) {
			n.Term, n.Leads = n.Term.Next(n.Term.Leader()), false
			return n, nil
		},
		Look: func(n promotion.Node) (promotion.Node, error) { return n, nil },
	})
	if err != nil {
		return err
	}

	w.promoteAmong(up, w.member(choice.Name))
	return nil
}

// promoteAmong promotes best in a term that none of the nodes up has reached, and has them enter it.
func (w *World) promoteAmong(up []*Member, best *Member) {
	var latest node.Term
	for _, m := range up {
		latest = max(latest, m.Term)
	}

	w.Turn(best, func() { best.Replication.ObserveTerm(latest) }, w.Promote(best))
	for _, m := range up {
		if m != best && best.Node != nil {
			w.Turn(m, func() { m.Replication.ObserveTerm(best.Term) })
		}
	}
}

// runningVoters returns the voters that an operator can reach. The first such node says who the voters
// are: learners join later, so they have the higher numbers.
func (w *World) runningVoters() []*Member {
	up := slicesx.Filter(w.Members, func(m *Member) bool { return m.Node != nil && m.Replication != nil && !m.paused })
	if len(up) == 0 {
		return nil
	}
	voters := promotion.Voters(up[0].Replication)
	return slices.DeleteFunc(up, func(m *Member) bool { return !slices.Contains(voters, m.ID) })
}
