package testbed

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/curl"
)

const (
	// answerTimeout is how long a node that can reach a quorum may take to answer.
	answerTimeout = 5 * time.Second
	// electionLimit is how long a group that has a quorum may be without a leader.
	electionLimit = 10 * time.Second
	// leastPatience is how long an answer is awaited even when time is almost up.
	leastPatience = 100 * time.Millisecond
)

// notAsked is the answer once the script is over. It has no line, so a narrative ends with the request that went wrong.
var notAsked = noAnswer(errors.New("the test has ended"))

// Limit returns how long a group may take to do something that needs a leader.
func (s *Script) Limit() time.Duration { return electionLimit + s.lab.Slack() }

// Ask sends q to one node of g after another, until one gives a definite answer, and tells the narrative. If none
// does in time, the script fails.
func (s *Script) Ask(g *Group, q Request) Answer {
	if s.Over() {
		return notAsked
	}
	line := Line{From: q.Sender, To: g.NameOf(g.All()...), Topic: q.Topic, At: s.lab.Now()}
	began := time.Now()
	a := noAnswer(errors.New("every node is down"))
	s.Within(s.Limit(), func() bool {
		return g.AskInTurn(g.All(), func(node int) bool {
			a = s.Send(g, node, q, answerTimeout+s.lab.Slack())
			if a.IsDefinite() && g.Name == "" { // a group with a name answers as one
				line.To = g.NameOf(node)
			}
			return a.IsDefinite() || a.Status != http.StatusServiceUnavailable && !q.repeatable
		})
	})
	a.Line = s.Tell(line.answered(q, a))

	switch {
	case a.IsDefinite():
	case g.Nodes > 1 && a.Status != http.StatusServiceUnavailable && !q.repeatable:
		s.Abandon("%s left the outcome of a write unknown, as it may after an election", line.To)
	default:
		s.FailLate(time.Since(began), "No node of %s gave a definite answer to “%s”. The last attempt got %s.", line.To, q.Text, a)
	}
	return a
}

// AskAmong sends q to some nodes of g in turn, until one gives a definite answer or limit has passed, and tells
// the narrative. It may send q more than once, and the script goes on whatever the answer is.
func (s *Script) AskAmong(g *Group, nodes []int, q Request, limit time.Duration) Answer {
	if s.Over() {
		return notAsked
	}
	line := Line{From: q.Sender, To: g.NameOf(slices.Sorted(slices.Values(nodes))...), Topic: q.Topic, At: s.lab.Now()}
	began := time.Now()
	a := noAnswer(errors.New("every node is down"))
	s.askWithBackoff(g, nodes, limit, 1.5, func(node int, patience time.Duration) bool {
		if left := limit - time.Since(began); left > 0 {
			a = s.Send(g, node, q, min(patience, max(left, leastPatience)))
		}
		if a.IsDefinite() {
			line.To = g.NameOf(node)
		}
		return a.IsDefinite()
	})
	a.Line = s.Tell(line.answered(q, a))
	return a
}

// askWithBackoff repeats AskInTurn until the request is settled or limit has passed. The patience for one answer
// begins short, because a leader that is cut off may never answer. It grows by factor, because the store may be slow.
func (s *Script) askWithBackoff(g *Group, nodes []int, limit time.Duration, factor float64, ask func(node int, patience time.Duration) bool) {
	patience := time.Second
	s.Within(limit, func() bool {
		began := time.Now()
		isSettled := g.AskInTurn(nodes, func(node int) bool { return ask(node, patience) })
		if time.Since(began) >= patience {
			patience = min(time.Duration(factor*float64(patience)), answerTimeout)
		}
		return isSettled
	})
}

// AskInTurn calls ask for each of nodes that is up, from the leader on, until it reports that its request is settled.
func (g *Group) AskInTurn(nodes []int, ask func(node int) bool) (isSettled bool) {
	return slices.ContainsFunc(BeginningWith(g.Leader(), nodes), func(node int) bool { return g.Addr(node) != "" && ask(node) })
}

// BeginningWith returns the order in which a client tries all: from first to the end, and then the rest. If first is
// not among them, it keeps their order.
func BeginningWith[T comparable](first T, all []T) []T {
	i := max(0, slices.Index(all, first))
	return slices.Concat(all[i:], all[:i])
}

// Send sends q to one node, once, and waits no longer than limit. It leaves the narrative alone.
func (s *Script) Send(g *Group, node int, q Request, limit time.Duration) (a Answer) {
	addr := g.Addr(node)
	if addr == "" {
		return noAnswer(errors.New("the node is down"))
	}
	sender := s.client.To(curl.Recipient{Group: g.Name, IsShardMap: g.hasVariable("ROUTES")})
	reply := sender.SendWithin(s.ctx, limit, q.sent, addr)
	if reply.Err != nil {
		return noAnswer(shorten(reply.Err))
	}
	a = readAnswer(q, reply)
	if a.IsDefinite() {
		g.leader.Store(int64(node))
	}
	return a
}

// Forward sends one node's request to the leader of g, once. That is no client's request, so it stays out of the history.
func (s *Script) Forward(g *Group, q curl.Request) curl.Reply {
	return s.client.Recording(nil).SendWithin(s.ctx, s.Limit(), q, g.Addr(g.Leader()))
}

// AskNode is Send, and tells the narrative. The script goes on whatever the answer is.
func (s *Script) AskNode(g *Group, node int, q Request, limit time.Duration) Answer {
	if s.Over() {
		return notAsked
	}
	line := Line{From: q.Sender, To: g.NameOf(node), Topic: q.Topic, At: s.lab.Now()}
	a := s.Send(g, node, q, limit)
	a.Line = s.Tell(line.answered(q, a))
	return a
}

// shorten makes the error of a request fit into a line of the narrative.
func shorten(err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("none came in time")
	case errors.Is(err, context.Canceled), errors.Is(err, curl.ErrClosed):
		return errors.New("the connection was closed")
	}
	return err
}

// Expect asks g, and fails unless the status is one of want. 200 stands for any success.
func (s *Script) Expect(g *Group, q Request, want ...int) Answer {
	a := s.Ask(g, q)
	if slices.Contains(want, a.Status) || a.OK() && slices.Contains(want, http.StatusOK) {
		return a
	}
	statuses := strings.ReplaceAll(strings.Trim(fmt.Sprint(want), "[]"), " ", " or ")
	if q.sent.Method == http.MethodPut || q.sent.Method == http.MethodDelete {
		statuses = strings.ReplaceAll(statuses, "200", "204")
	}
	if a.Line != nil {
		s.Fail("%s answered “%s” with %s. The answer must be %s.", a.Line.To, q.Text, a, statuses)
	}
	return a
}

// ExpectRefusals sends calls that make no sense, and then some whose body is not even an object.
func (s *Script) ExpectRefusals(g *Group, sender, name string, bodies ...string) {
	for _, body := range append(bodies, `{}`) {
		s.Omit(s.Expect(g, RawCall(sender, name, body), http.StatusBadRequest).Line)
	}
	for _, body := range []string{`[]`, `null`, `{"`} { // the given http.go answers the last with an empty body
		q := RawCall(sender, name, body)
		if a := s.AskNode(g, g.Leader(), q, answerTimeout); a.OK() {
			s.Fail("%s answered “%s” with %s. It must refuse that.", a.Line.To, q.Text, a)
		}
	}
}
