package cluster07

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/harness/lab/sandbox"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/steps/07-failover/election"
)

func (w *Cluster) elect(_ script.Line, m *script.Member) error {
	if w.isPlain {
		return w.electPlainly(m)
	}
	if m.Node != nil && sandbox.Is(w.World) {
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
	return errors.New("it did not win the election")
}

// electOnce is a sandbox's "elect". While time passes, a leader that can reach another node goes on working, so
// its followers do not give up on it.
func (w *Cluster) electOnce(m *script.Member) error {
	if m.Leads {
		return fmt.Errorf("%v is already the leader", m.ID)
	}
	began, end := w.Now, w.Now
	for _, v := range w.voters {
		end = max(end, v.heard+v.timeout, v.started+v.timeout)
	}
	w.WithoutHeartbeats(func() {
		for w.Now < end { // and no longer, or a leader that is cut off would notice
			w.Now = min(w.Now+tick, end)
			if leader := w.Leader(); leader != nil && w.isHeard(leader) {
				w.Turn(leader)
				w.Stabilize()
			}
		}
	})

	if w.Now > began {
		w.Say("time passes: %v", (w.Now - began).Round(tick))
	}
	switch {
	case m.Node == nil, m.Leads: // the transcript already says so
	case w.voters[m.ID].hearsLeader():
		w.Say("%v still gets heartbeats from a leader, so it does not ask for votes", m.ID)
	default:
		w.Say("%v's election timeout expires first; delivering its vote requests and the replies", m.ID)
		w.holdElection(m)
	}
	return nil
}

// isHeard reports whether a running node has a link to m.
func (w *Cluster) isHeard(m *script.Member) bool {
	var picture diagram.State
	w.Paint(&picture)
	return slices.ContainsFunc(picture.Logs, func(l diagram.Log) bool {
		return l.Name != m.ID.String() && l.Role != diagram.Down && !slices.Contains(l.Unreached, m.ID.String())
	})
}

// holdElection makes m ask for votes, and delivers its requests and their answers. Those of other
// candidates are lost, except in a sandbox, where they wait for the reader.
func (w *Cluster) holdElection(m *script.Member) {
	w.Turn(m, func() { w.Nodes[m.ID].Elector.Promote() })
	for i := 0; i < len(w.InFlight); {
		msg := w.InFlight[i]
		_, asks := msg.Body.(election.RequestVote)
		_, votes := msg.Body.(election.RequestVoteReply)
		isOwn := asks && msg.From == m.ID || votes && (msg.To == m.ID || msg.From == m.ID)
		isLost := (asks || votes) && !isOwn && !sandbox.Is(w.World)
		if !isOwn && !isLost {
			i++
			continue
		}
		w.InFlight = slices.Delete(w.InFlight, i, i+1)
		if isOwn {
			w.Arrive(msg)
			i = 0
		}
	}
}
