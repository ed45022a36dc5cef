package stages

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/util/slicesx"
)

// This file connects the nodes of a reader's cluster, and finds one that answers as the leader.

// tap returns what reads the messages of c's nodes, or nil if it is known that nothing can.
func tap(c *rig.Cluster) *wiretap.Network {
	tap, _ := c.Attached.(*wiretap.Network)
	return tap
}

// linkWatched links the nodes through relays that check their messages against Raft's rules, unless an earlier
// run has shown that those cannot be read.
func (a *adapter) linkWatched(c *rig.Cluster) {
	if !a.dialect.IsForeign() {
		c.Attached = wiretap.New(c.R.Ctx, raftwatch.NewGroupWatch(c.R.Rec, c.Group), a.dialect)
	}
	linkThrough(c, tap(c))
}

// linkThrough gives each node the addresses of its links. Unless tap is nil, they lead through its relays.
func linkThrough(c *rig.Cluster, tap *wiretap.Network) {
	for _, n := range c.Nodes {
		peers := map[int]string{}
		for _, link := range c.LinksFrom(n.ID) {
			addr := c.Links[link].Addr()
			if tap != nil {
				var err error
				addr, err = tap.Link(link.From, link.To, c.Links[link].Dial)
				c.R.Must(err)
			}
			peers[link.To] = addr
		}
		stateOf(n).Peers = peers
	}
}

// WaitForLeader asks every running node, and takes one that answers as the leader. If followers forward, several do,
// and their messages decide. Only findLeader can also tell without those.
func (a *adapter) WaitForLeader(c *rig.Cluster, but []int) error {
	return a.examineDuring(func() error { return pollForLeader(c, but) })
}

func pollForLeader(c *rig.Cluster, but []int) error {
	err := c.R.Until("a node leads", func() bool {
		leads := slicesx.MapConcurrently(c.Nodes, func(n *rig.Server) bool { // so that the waits for silent nodes do not add up
			return !n.Process.Ended() && !slices.Contains(but, n.ID) && answersAsLeader(n)
		})
		first := slices.Index(leads, true)
		if first < 0 {
			return false
		}
		c.Leader = c.Nodes[first].ID
		if messagesReadable(c) {
			if seen, _ := tap(c).Leader(); seen != 0 && leads[seen-1] {
				c.Leader = seen
			}
		}
		return true
	})
	return explainNoLeader(c, err, but)
}

// noOpWrite returns a write that changes nothing, since its condition never holds.
func noOpWrite(value string) curl.Request {
	return curl.Request{Method: http.MethodPut, Path: "/kv/nobody", Body: value, Header: `If-Match: "1"`}
}

// answersAsLeader sends a node a futile write. The leader answers 412; the others answer 503 or redirect.
func answersAsLeader(n *rig.Server) bool {
	a := n.R.Curl(noOpWrite("x"), n.Addr)
	state := stateOf(n)
	state.lastProbe = a.String()
	if errors.Is(a.Err, context.DeadlineExceeded) {
		state.lastProbe = fmt.Sprintf("no answer within %v", (rig.ClientTimeout + n.R.Slack()).Round(100*time.Millisecond))
	}
	return a.HasStatus(http.StatusPreconditionFailed)
}

// explainNoLeader rewords a wait in vain for a leader: it gives the deadline, and each node's last answer.
// The nodes in but were not asked. Any other error stays as it is.
func explainNoLeader(c *rig.Cluster, err error, but []int) error {
	wait, late := errors.AsType[rig.Overdue](err)
	if !late || !slices.ContainsFunc(c.Nodes, func(n *rig.Server) bool { return stateOf(n).lastProbe != "" }) {
		return err
	}

	text := fmt.Sprint("no node answered as the leader within ", time.Since(wait.Since).Round(time.Second), guide.LastAnswers)
	for _, n := range c.Nodes {
		answer := stateOf(n).lastProbe
		switch {
		case n.Process.Ended():
			answer = "(it is down)"
		case slices.Contains(but, n.ID):
			answer = "(not asked: another node must lead)"
		}
		text += fmt.Sprintf("\n  %s: %s", n.Name, answer)
	}
	wait.Err = errors.New(text)
	return wait
}
