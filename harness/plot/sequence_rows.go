package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
)

// sequence returns the part of a run that the scene is about.
func (sc scene) sequence(h *history.History, findings []check.Finding) (sequence, error) {
	first := slices.IndexFunc(h.Events, sc.from)
	if first < 0 {
		return sequence{}, errors.New("the run has no event with which the picture begins")
	}
	last := slices.IndexFunc(h.Events[first:], sc.until)
	if last < 0 {
		return sequence{}, errors.New("the run has no event with which the picture ends")
	}
	from, until := h.Events[first].At, h.Events[first+last].At

	s := sequence{title: sc.title, headline: sc.headline, verdict: sc.verdict}
	for _, name := range sc.lanes {
		s.lanes = append(s.lanes, lane{name: name})
	}
	if e := h.Events[first]; e.Kind == history.Fault {
		s.addCut(e)
	}
	for _, op := range h.Ops {
		if op.Return >= from && op.Call <= until && s.index(client(op)) >= 0 {
			s.addOp(op, blamed(op, findings) || erased(op, h.Events))
			from = min(from, op.Call)
		}
	}
	for _, name := range sc.lanes {
		s.addNode(name, h.Events, from, sc.positions)
	}
	for _, e := range h.Events {
		if e.Kind == history.Message && s.index(e.Node) >= 0 && s.index(e.To) >= 0 && sc.shows(e) {
			s.addMessage(e)
		}
	}
	s.rows = slices.DeleteFunc(s.rows, func(r row) bool { return r.at < from || r.at > until })
	slices.SortStableFunc(s.rows, func(a, b row) int { return cmp.Compare(a.at, b.at) })
	return s, nil
}

func (s *sequence) note(at int64, lane, class, text string) {
	s.rows = append(s.rows, row{at: at, from: lane, class: class, text: text})
}

// addCut adds a fault that separates a node from the other nodes.
func (s *sequence) addCut(e history.Event) {
	s.spans = append(s.spans, span{at: e.At, until: e.Until, class: "fault"})
	s.note(e.At, e.Node, "fault", "cut off")
	s.note(e.Until, e.Node, "fault", "reconnected")
}

func client(op history.Op) string { return fmt.Sprintf("client %d", op.Client) }

// blamed reports whether op is part of a violation.
func blamed(op history.Op, findings []check.Finding) bool {
	return slices.ContainsFunc(findings, func(f check.Finding) bool {
		return f.Verdict == check.Violation && slices.Contains(f.Ops, op.ID)
	})
}

// erased reports whether op is an acknowledged put that its node has since cut off its log. With
// asynchronous replication that breaks no guarantee, so no checker blames it.
func erased(op history.Op, events []history.Event) bool {
	cutsBack := func(e history.Event) bool {
		return e.Kind == history.Position && e.Node == op.Node && e.At > op.Return && e.Positions.Synced < op.Version
	}
	return op.Kind == history.Put && slices.ContainsFunc(events, cutsBack)
}

// addOp adds the request and the answer of a put or a get. They are red if the client was wronged.
func (s *sequence) addOp(op history.Op, wronged bool) {
	class := "client"
	if wronged {
		class = "wrong"
	}
	request, answer := fmt.Sprintf("%s %s", op.Kind, op.Key), op.Value
	if op.Kind == history.Put {
		request, answer = request+" = "+op.Value, string(op.Outcome)
	}
	s.spans = append(s.spans, span{op.Call, op.Return, client(op), class})
	s.rows = append(s.rows,
		row{op.Call, client(op), op.Node, class, request},
		row{op.Return, op.Node, client(op), class, fmt.Sprintf("%s, version %d", answer, op.Version)})
}

// addMessage adds a message where it arrives, or where it was sent if it is lost.
func (s *sequence) addMessage(m history.Event) {
	r := row{m.Until, m.Node, m.To, "message", label(m)}
	if m.Until == 0 {
		r.at, r.class = m.At, "lost"
	}
	s.rows = append(s.rows, r)
}

// addNode adds what happens inside a node: the operator's orders, its roles and the changes to its
// log. The lane's heading shows the role that the node had before the time from.
func (s *sequence) addNode(name string, events []history.Event, from int64, positions bool) {
	var before history.Event
	for _, e := range events {
		if e.Node == name && e.Kind == history.Note {
			s.note(e.At, name, "note", label(e))
		}
		if e.Node != name || e.Kind != history.Position || e.Role == "starting" {
			continue
		}
		if e.Role != before.Role || e.Epoch != before.Epoch {
			term := "term " + e.Epoch
			s.addRole(e)
			s.note(e.At, name, "note", e.Role+", "+term)
			if e.At < from {
				s.lanes[s.index(name)] = lane{name, e.Role, term}
			}
		}
		if before.Positions != nil {
			s.addProgress(e, *before.Positions, positions)
		}
		before = e
	}
}

// addRole ends a node's previous bar and begins one in the colour of e's epoch.
func (s *sequence) addRole(e history.Event) {
	for i, sp := range s.spans {
		if sp.lane == e.Node {
			s.spans[i].until = min(sp.until, e.At)
		}
	}
	number, _, _ := strings.Cut(e.Epoch, ".")
	class := e.Role
	if class == "candidate" {
		class = "follower" // only a leader's bar is solid
	}
	s.spans = append(s.spans, span{e.At, math.MaxInt64, e.Node, class + " epoch" + number})
}

// addProgress notes where a node has gone back and, if forwards is set, where it
// has advanced.
func (s *sequence) addProgress(e history.Event, before history.Positions, forwards bool) {
	now := *e.Positions
	if now.Synced < before.Synced {
		s.note(e.At, e.Node, "wrong", fmt.Sprintf("log cut back to %d", now.Synced))
	}
	if now.Applied < before.Applied {
		s.note(e.At, e.Node, "wrong", "map begins again")
	}
	if !forwards {
		return
	}
	if now.Written > before.Written {
		s.note(e.At, e.Node, "note", fmt.Sprintf("entry %d written", now.Written))
	}
	if now.Synced > before.Synced {
		s.note(e.At, e.Node, "note", fmt.Sprintf("entry %d synced", now.Synced))
	}
	if now.Applied > before.Applied && now.Applied == now.Committed {
		s.note(e.At, e.Node, "note", fmt.Sprintf("entry %d committed, applied", now.Applied))
	}
}
