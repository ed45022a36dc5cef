package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/internal/guide"
)

// noteProbe remembers what a node said when it was asked whether it leads.
func (s *serverProc) noteProbe(a reply) {
	s.lastProbe = a.String()
	if errors.Is(a.err, context.DeadlineExceeded) {
		s.lastProbe = fmt.Sprintf("no answer within %v", (clientTimeout + s.r.adapter.startSlack()).Round(100*time.Millisecond))
	}
}

// explainNoLeader rewords a wait in vain for a leader: it gives the deadline, and each node's last answer.
// The nodes in but were not asked. Any other error stays as it is.
func (c *cluster) explainNoLeader(err error, but []int) error {
	wait, late := errors.AsType[overdue](err)
	if !late || !slices.ContainsFunc(c.nodes, func(n *serverProc) bool { return n.lastProbe != "" }) {
		return err
	}

	text := fmt.Sprint("no node answered as the leader within ", time.Since(wait.since).Round(time.Second), guide.LastAnswers)
	for i, n := range c.nodes {
		answer := n.lastProbe
		switch {
		case n.server.Ended():
			answer = "(it is down)"
		case slices.Contains(but, i+1):
			answer = "(not asked: another node must lead)"
		}
		text += fmt.Sprintf("\n  %s: %s", n.name, answer)
	}
	return wait.reworded(errors.New(text))
}
