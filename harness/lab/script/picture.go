package script

import (
	"fmt"
	"math"
	"slices"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Paint adds the nodes and their messages to a story's picture; see story.Story.Paint.
func (w *World) Paint(s *diagram.State) {
	s.SharedTerms = w.Terms.Shared()
	for _, m := range w.Members {
		log := m.paintLog()
		for _, other := range m.Others() {
			if w.isCut(m.ID, other) {
				log.Unreached = append(log.Unreached, other.String())
			}
		}
		s.Logs = append(s.Logs, log)
		if w.recipe.Lanes != nil {
			s.Lanes = append(s.Lanes, w.recipe.Lanes(m)...)
		}
	}

	add := func(fate string, messages []node.Message) {
		for _, m := range messages {
			if w.recipe.Hide == nil || !w.recipe.Hide(m) {
				s.Messages = append(s.Messages, diagram.Message{From: m.From.String(), To: m.To.String(), Text: w.Terms.Spell(gist(m.Body)), Fate: fate})
			}
		}
	}
	add("", w.InFlight)
	for _, m := range w.Members {
		if m.Node != nil {
			add("", messagesIn(m.arriving))
			add("held until the sync", m.out.Messages)
			add("lost", m.lost)
			add("not yet read", messagesIn(m.waiting))
		}
	}
}

// look lets an audience that takes pictures take one.
func (w *World) look() {
	if a, ok := w.Audience.(interface{ Look() }); ok {
		a.Look()
	}
}

func messagesIn(inputs []any) (messages []node.Message) {
	for _, in := range inputs {
		if m, ok := in.(node.Message); ok {
			messages = append(messages, m)
		}
	}
	return messages
}

// paintLog returns the node as it is drawn. While it is down, it keeps the log that it had.
func (m *Member) paintLog() diagram.Log {
	if m.Node == nil {
		m.painted.Name, m.painted.Role = m.ID.String(), diagram.Down
		return m.painted
	}

	m.painted = diagram.Log{
		Name:      m.ID.String(),
		Role:      m.paintedRole(),
		Term:      termOf(m.Term),
		TermName:  m.Term.String(),
		Compacted: int(m.Log.First()) - 1,
		Unsynced:  max(0, int(m.Log.Last().Index)-int(m.Log.Synced())),
		Commit:    int(m.CommitIndex),
		CutOff:    slices.Contains(m.World.Cuts, [2]node.ID{m.ID}),
	}
	for _, cut := range m.World.Cuts {
		if cut[0] == m.ID && cut[1] != 0 {
			m.painted.CutFrom = cut[1].String()
		}
	}
	entries, err := m.Log.From(m.Log.First(), math.MaxInt)
	if err != nil {
		panic(fmt.Sprintf("drawing the log of %v: %v", m.ID, err))
	}
	for _, e := range entries {
		m.painted.Entries = append(m.painted.Entries, diagram.Entry{Index: int(e.Index), Term: termOf(e.Term), TermName: e.Term.String(), Content: contentOf(e)})
	}
	return m.painted
}

// erasePaintedUnsynced makes a sandbox's picture show at once what a power failure has taken.
func (m *Member) erasePaintedUnsynced() {
	if log := &m.painted; m.World.narrator() != nil && log.Unsynced <= len(log.Entries) {
		log.Entries, log.Unsynced = log.Entries[:len(log.Entries)-log.Unsynced], 0
	}
}

func (m *Member) paintedRole() string {
	switch {
	case m.paused:
		return "paused"
	case m.Leads:
		return diagram.Leader
	case m.World.recipe.Role != nil && m.World.recipe.Role(m) != "":
		return m.World.recipe.Role(m)
	case m.candidacy() != 0:
		return "asks"
	}
	return ""
}

// termOf returns the 2 of 2.n3.
func termOf(e node.Term) (term int) {
	fmt.Sscanf(e.String(), "%d", &term) // an epoch always begins with a number
	return term
}

// contentOf returns the value that e puts, or a word for any other entry.
func contentOf(e node.Entry) string {
	if len(e.Record) == 0 {
		return "no-op"
	}
	r, err := machine.ReadRequest(e.Record)
	switch {
	case err != nil:
		return "config"
	case r.OpenSession:
		return "session"
	case r.Command.Op == kv.OpDelete:
		return "delete"
	case diagram.IsFiller(r.Command.Key, r.Command.Value):
		return "other"
	}
	return string(r.Command.Value)
}

// gist is Message for a picture, which has less room and shows the rest.
func gist(body any) string {
	switch m := body.(type) {
	case replication.AppendEntries:
		return gistOfAppend(m)
	case replication.AppendEntriesReply:
		return gistOfAck(m)
	}
	return Message(body)
}

func gistOfAppend(m replication.AppendEntries) string {
	switch n := uint64(len(m.Entries)); n {
	case 0:
		return fmt.Sprintf("term %v: heartbeat", m.Term)
	case 1:
		return fmt.Sprintf("term %v: append entry %d after %v", m.Term, m.Prev.Index+1, m.Prev)
	default:
		return fmt.Sprintf("term %v: append entries %d to %d after %v", m.Term, m.Prev.Index+1, m.Prev.Index+n, m.Prev)
	}
}

func gistOfAck(m replication.AppendEntriesReply) string {
	switch {
	case m.Success:
		return fmt.Sprintf("I have %d", m.At.Index)
	case m.At.Index > 0:
		return fmt.Sprintf("no; try after %v", m.At)
	}
	return fmt.Sprintf("term %v: no", m.Term)
}
