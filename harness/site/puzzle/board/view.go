//go:build board

package main

import (
	"fmt"
	"slices"
	"strings"
)

// show plays moves from the start of a puzzle. With the rule back, it compares the run with the one that lacks it.
func show(p Puzzle, moves []string, hasRule bool) View {
	if len(moves) > maxMoves {
		return View{Error: fmt.Sprintf("A game has at most %d moves.", maxMoves)}
	}
	view, possible := run(p, moves, false)
	if hasRule {
		without, possibleWithout := view, possible
		view, possible = run(p, moves, true)
		markDifference(view.Narrative, without.Narrative, p.NoTerms)
		for i := range possible { // the replay may have moves that the rule prevents
			possible[i] = possible[i] || possibleWithout[i]
		}
	}
	if i := slices.Index(possible, false); i >= 0 {
		return View{Error: fmt.Sprintf("Move %d, “%.60s”, is not possible in this puzzle.", i+1, moves[i])}
	}
	return view
}

func run(p Puzzle, moves []string, hasRule bool) (view View, possible []bool) {
	b := newBoard(p, hasRule)
	defer b.close()
	for _, move := range moves {
		possible = append(possible, b.play(move))
	}
	return b.view(), possible
}

// markDifference marks the first place where narrative parts from other. A harm only follows from such a place.
func markDifference(narrative, other []Step, ignoresTerms bool) {
	events := func(step Step) (texts []string) {
		for _, line := range step.Lines {
			if ignoresTerms {
				line.Text = terms.ReplaceAllString(line.Text, "")
			}
			if !line.IsHarm {
				texts = append(texts, line.Text)
			}
		}
		return append(texts, "") // the end of the move
	}
	for i := range narrative {
		now, before := events(narrative[i]), events(other[i])
		if slices.Equal(now, before) {
			continue
		}
		at := 0
		for now[at] == before[at] {
			at++
		}
		if slices.Contains(before[at:], now[at]) { // the rule has only left something out
			narrative[i].Lines = slices.Insert(narrative[i].Lines, at, Line{})
		}
		narrative[i].Lines[at].Differs, narrative[i].Lines[at].Instead = true, before[at]
		return
	}
}

func (b *board) view() View {
	v := View{Narrative: b.narrative, Tickets: b.tickets, Harms: b.harms, IsWon: b.isWon, DeadEnd: b.deadEnd()}
	for _, m := range b.machines {
		v.Rows = append(v.Rows, m.row())
	}
	for _, name := range b.Clients {
		text, verb := b.requestOf(name)
		client := Client{Name: name, Verb: verb, Request: b.asked[name], Heard: b.heard[name]}
		for _, m := range b.machines {
			client.Buttons = append(client.Buttons, b.button(m.name, name+": "+text+" at "+m.name))
		}
		v.Clients = append(v.Clients, client)
	}
	if !b.ByHand {
		v.Deliver = []Button{b.button("Deliver all", "deliver")}
	}
	return v
}

func (b *board) button(label, move string) Button { return Button{label, move, b.parse(move) != nil} }

func (m *machine) row() Row {
	b, n := m.board, m.node
	row := Row{
		Name: m.name, Role: []string{follower: "follows", candidate: "candidate", leader: "leads"}[n.role], Term: n.currentTerm,
		Entries: m.boxes(), Commit: n.commitIndex, Seat: m.seat(), CutOff: m.isCut, Notes: m.notes(),
	}
	if m.isDown {
		row.Role = "down"
	}
	if m.cutFrom != nil {
		row.CutFrom = m.cutFrom.name
	}
	for _, verb := range b.verbsOf(m) {
		row.Buttons = append(row.Buttons, b.button(verb, verb+" "+m.name))
	}
	for _, c := range b.calls {
		if c.callee != m {
			continue
		}
		for len(row.Inbox) <= c.place {
			row.Inbox = append(row.Inbox, Button{})
		}
		row.Inbox[c.place] = b.button(b.spell(c.words()), c.move())
	}
	return row
}

// notes returns what else the reader needs to know about a node.
func (m *machine) notes() (notes []string) {
	if seat := m.seat(); seat != "" && !m.has(seat) {
		notes = append(notes, "from an erased entry")
	}
	if vote := m.voteAfter(""); vote != "" {
		notes = append(notes, vote)
	}
	if m.board.ShowsMatchIndex {
		var counts []string
		for _, p := range m.node.peers {
			counts = append(counts, fmt.Sprintf("%s=%d", p.addr, p.matchIndex))
		}
		notes = append(notes, "matchIndex "+strings.Join(counts, " "))
	}
	return notes
}

// voteAfter returns prefix and the node's vote. It returns "" if there is no vote, or if the puzzle has no elections.
func (m *machine) voteAfter(prefix string) string {
	if m.node.votedFor == 0 || m.board.happened["a node was promoted"] {
		return ""
	}
	return fmt.Sprintf("%svoted for n%d", prefix, m.node.votedFor)
}
