package wasmsim

import (
	"fmt"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// This file checks one rule of figure 2 that a raftwatch.Watch cannot: on a real machine, nobody knows when a
// node has had the time to read a reply.

// laterTermReply is a reply that has told a leader about a later term.
type laterTermReply struct {
	term int // 0 if there was none
	at   time.Duration
}

const (
	maxReplyDelay = 20 * time.Millisecond  // no store gives up on a reply so soon
	stepDownGrace = 250 * time.Millisecond // time for the messages that were already queued
)

// noteLaterTerm is called when the reply to m reaches the process p.
func (w *simulation) noteLaterTerm(p *process, m message, reply raftwatch.Reply) {
	if m.call == nil || !m.FromLeader() || w.now-m.sent > maxReplyDelay || max(p.node.pausedUntil, p.node.goroutinesHeldUntil) > m.sent {
		return
	}
	if reply.Term > max(m.Term, p.laterTerm.term) {
		p.laterTerm = laterTermReply{reply.Term, w.now}
	}
}

// checkSteppedDown is called when the process p sends m.
func (w *simulation) checkSteppedDown(p *process, m message) {
	d := p.laterTerm
	if m.call == nil || !m.FromLeader() || m.Term >= d.term || w.now < max(d.at, p.node.pausedUntil, p.node.goroutinesHeldUntil)+stepDownGrace {
		return
	}
	if w.ended || w.watch.Broken() || w.watch.Err() != nil {
		return
	}

	reason := fmt.Sprintf("%s still acts as the leader of term %d, although a reply told it about term %d at %.3f s. A node that sees a later term becomes a follower, and that holds for replies too",
		p.node.name, m.Term, d.term, d.at.Seconds())
	w.rec.Event(history.Event{Kind: history.Broken, Node: raftwatch.Checker, To: p.node.name, Text: reason})
	w.end(check.Finding{Checker: raftwatch.Checker, Verdict: check.Violation, Reason: reason})
}
