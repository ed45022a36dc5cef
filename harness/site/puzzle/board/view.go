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
		if len(view.Harms) == 0 { // otherwise the rule has no merit to show
			markDifference(view.Narrative, without.Narrative[:countLeading(possibleWithout)])
		}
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

// countLeading returns how many moves come before the first impossible one.
func countLeading(possible []bool) int {
	if i := slices.Index(possible, false); i >= 0 {
		return i
	}
	return len(possible)
}

// markDifference marks the place of the first event that happens only without the rule. An event that happens only
// with the rule, such as one more message, has prevented nothing.
func markDifference(narrative, without []Step) {
	for i, step := range without {
		lines, at := narrative[i].Lines, 0
		for _, event := range step.Lines {
			if event.IsHarm { // it only follows from such an event
				continue
			}
			if found := slices.IndexFunc(lines[at:], event.isLike); found >= 0 {
				at += found + 1
				continue
			}
			isLeftOut := at == len(lines) || slices.ContainsFunc(step.Lines, lines[at].isLike)
			if isLeftOut {
				lines = slices.Insert(lines, at, Line{})
			}
			lines[at].Differs, lines[at].Instead = true, event.Text
			narrative[i].Lines = lines
			return
		}
	}
}

// isLike reports whether two lines tell the same event. One of them may be from a board without terms.
func (l Line) isLike(other Line) bool {
	return l.Text == other.Text || terms.ReplaceAllString(l.Text, "") == other.Text || l.Text == terms.ReplaceAllString(other.Text, "")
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
	for _, verb := range m.verbs(b.Buttons) {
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
