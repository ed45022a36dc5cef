package cluster07

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/internal/stories/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
)

func (w *Cluster) elect(_ script.Line, m *script.Member) error {
	if m.Node != nil && sandbox.Of(w.World) != nil {
		return w.electOnce(m)
	}
	for range 10 {
		if m.Node == nil {
			return fmt.Errorf("%v is down", m.ID)
		}
		if m.Leads {
			return nil
		}
		w.Now += defaultTimeout // long enough for every node to give up on the leader
		w.holdElection(m)
	}
	return errors.New("it is not elected")
}

// electOnce is a sandbox's "elect". While time passes, a leader that can reach another node goes on working, so
// its followers do not give up on it.
func (w *Cluster) electOnce(m *script.Member) error {
	if m.Leads {
		return fmt.Errorf("%v leads already", m.ID)
	}
	var lastSign time.Duration
	for _, v := range w.voters {
		lastSign = max(lastSign, v.heard, v.started)
	}
	w.WithoutHeartbeats(func() {
		for end := max(w.Now, lastSign+defaultTimeout); w.Now <= end; {
			w.Now += tick
			if leader := w.Leader(); leader != nil && w.isHeard(leader) {
				w.Turn(leader)
				w.Stabilize()
			}
		}
	})

	if m.Node == nil || m.Leads || w.voters[m.ID].hearsLeader() {
		w.Say("time passes, but %v keeps hearing from a leader, so it asks for no votes", m.ID)
		return nil
	}
	w.Say("time passes, and %v's timer runs out first; its requests and the votes arrive", m.ID)
	w.holdElection(m)
	return nil
}

// isHeard reports whether a running node has a link to m.
func (w *Cluster) isHeard(m *script.Member) bool {
	return slices.ContainsFunc(w.Members, func(other *script.Member) bool {
		isCut := func(link [2]node.ID) bool {
			return link == [2]node.ID{m.ID} || link == [2]node.ID{other.ID} ||
				link == [2]node.ID{m.ID, other.ID} || link == [2]node.ID{other.ID, m.ID}
		}
		return other != m && other.Node != nil && !slices.ContainsFunc(w.Cuts, isCut)
	})
}

// holdElection makes m ask for votes, and delivers its requests and their answers. Those of other candidates are lost.
func (w *Cluster) holdElection(m *script.Member) {
	w.Turn(m, func() { w.Nodes[m.ID].Election.Promote() })
	for i := 0; i < len(w.InFlight); {
		msg := w.InFlight[i]
		_, asks := msg.Body.(election.VoteRequest)
		_, votes := msg.Body.(election.Vote)
		if !asks && !votes {
			i++
			continue
		}
		w.InFlight = slices.Delete(w.InFlight, i, i+1)
		if msg.From == m.ID || msg.To == m.ID && votes {
			w.Arrive(msg)
			i = 0
		} else if n := sandbox.Of(w.World); n != nil {
			n.Sent(msg, true)
		}
	}
}
