package search

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/steps/05-replication/node"
)

// Report is the result of a search. Its JSON form is stable.
type Report struct {
	World     string        `json:"world"`
	Verdict   check.Verdict `json:"verdict"`
	Promise   string        `json:"promise,omitempty"` // the promise that was broken
	Reason    string        `json:"reason,omitempty"`
	Steps     int           `json:"steps,omitempty"` // length of the shortest way to break it
	Narrative string        `json:"story,omitempty"`
	Depth     int           `json:"depth"`            // every sequence of this many steps was tried
	States    int           `json:"states"`           // states of the cluster
	Nodes     int           `json:"nodes"`            // states of single nodes, which make up those states
	Messages  int           `json:"messages"`         // distinct messages sent
	Turns     int           `json:"turns"`            // turns that the nodes took
	Orders    int           `json:"orders,omitempty"` // orders of requests tried, in a world without nodes
}

// Run searches a world.
func Run(w World) (*Report, error) {
	if w.meetings != nil {
		return tryOrders(w), nil
	}
	x, begin, err := open(w)
	if err != nil {
		return nil, err
	}
	s := search{stateSpace: x}
	trace, err := s.run(begin)
	b, found := errors.AsType[*Broken](err)
	if err != nil && !found {
		return nil, err
	}
	r := &Report{
		World: w.Name, Verdict: check.Pass, Depth: s.Depth, States: len(s.states),
		Nodes: len(x.locals), Messages: len(x.messages.all), Turns: x.Turns,
	}
	if !found {
		return r, nil
	}
	r.Verdict, r.Promise, r.Reason, r.Steps = check.Violation, b.Promise, b.Reason, len(trace)
	r.Narrative, err = x.tellNarrative(begin, trace, b)
	return r, err
}

// Summary returns one line that says what the search covered.
func (r *Report) Summary() string {
	covered := fmt.Sprintf("%d states of the cluster, made of %d states of its nodes", r.States, r.Nodes)
	if r.Nodes == 0 {
		covered = fmt.Sprintf("%d states of two groups", r.States)
	}
	switch {
	case r.Verdict == check.Pass && r.Orders > 0:
		return fmt.Sprintf("%s: no violation in %d orders of up to %d requests (%s).", r.World, r.Orders, r.Depth, covered)
	case r.Steps == 1:
		return fmt.Sprintf("%s: the shortest violation takes 1 step (%s).", r.World, covered)
	case r.Verdict == check.Pass:
		return fmt.Sprintf("%s: no violation within %d steps (%s). That is not a proof: see the bounds.", r.World, r.Depth, covered)
	}
	return fmt.Sprintf("%s: the shortest violation takes %d steps (%s).", r.World, r.Steps, covered)
}

// tellNarrative replays the steps that break a promise and writes down what the nodes say. It uses
// nodes that have lived through nothing else. The search pieced the steps together from what nodes
// did at other times, so a result that they do not repeat was never real.
func (x *stateSpace) tellNarrative(s state, trace []step, b *Broken) (string, error) {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n", x.status(&s))
	alive := make([]*actor, x.nodes)
	var err error
	for i := range alive {
		if alive[i], err = x.wake(s.nodes[i]); err != nil {
			return "", err
		}
	}
	x.told = func(i int, in input, o outcome) {
		x.tellNode(alive[i], in) // if it fails, so did the original, and that is the finding
		for line := range strings.Lines(alive[i].World.Text.String()) {
			fmt.Fprintf(&text, "   %s", line)
		}
		alive[i].said()
		if !reflect.DeepEqual(alive[i].view(), x.locals[o.to].view) {
			err = fmt.Errorf("%w; but on replay, n%d does something else", b, i+1)
		}
	}
	defer func() { x.told = nil }()
	for n, t := range trace {
		fmt.Fprintf(&text, "%d. %s\n", n+1, x.words(t))
		s, _, _ = x.take(s, t)
	}
	fmt.Fprintf(&text, "%s%s: %s\n", describe.Conclusion, b.Promise, b.Reason)
	return text.String(), err
}

// status describes the state of each node.
func (x *stateSpace) status(s *state) string {
	var all []string
	for i := range x.nodes {
		v := &x.locals[s.nodes[i]].view
		role := "follows in"
		if v.leads {
			role = "leads"
		}
		last := node.Position{Index: uint64(len(v.log)), Term: v.log[len(v.log)-1].term}
		all = append(all, fmt.Sprintf("n%d %s %v, log to %v, committed %d", i+1, role, v.term, last, v.committed))
	}
	return strings.Join(all, "\n")
}

// words describes a step.
func (x *stateSpace) words(t step) string {
	id := t.node + 1
	var text string
	switch t.kind {
	case arrives:
		m := x.messages.all[t.arg]
		text = fmt.Sprintf("A message from %v to %v arrives: “%s”", m.From, m.To, script.Message(m.Body))
		if t.reach != 0 {
			text += ", and so does the answer"
		}
		return text + "."
	case beats:
		text = fmt.Sprintf("n%d sends a heartbeat", id)
	case expires:
		text = fmt.Sprintf("n%d times out and becomes a candidate", id)
	case restarts:
		return fmt.Sprintf("n%d loses power and restarts.", id)
	case writes, fills:
		text = fmt.Sprintf("A client writes at n%d", id)
	case asks:
		text = fmt.Sprintf("A client reads at n%d", id)
	case removes:
		text = fmt.Sprintf("An operator tells n%d to remove n%d", id, t.arg)
	}
	var heard []string
	for i := range x.nodes {
		if t.reach&(1<<i) != 0 {
			heard = append(heard, fmt.Sprint("n", i+1))
		}
	}
	if len(heard) == 0 {
		return text + "; its messages are in flight."
	}
	return text + "; it reaches " + strings.Join(heard, " and ") + "."
}
