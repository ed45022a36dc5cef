//go:build board

package main

import (
	"fmt"
	"regexp"
	"slices"
)

// game is a board whose nodes obey the reader's rule. A script plays it from empty disks, and cuts it into scenes.
// The script only makes moves: whether anybody is hurt is up to the nodes.
type game struct {
	*board
	box         RuleBox
	hers, rafts *formula

	verdict Verdict
	current Scene
	erred   bool // whether the current scene's decision differs from Raft's
}

// playing is the game whose rule the nodes obey.
var playing *game

// obey takes the place of one of the small store's rules. A scene keeps its first wrong decision, or else its last.
func obey(a, b, c, d int) bool {
	g, s := playing, situation{a, b, c, d}
	isYes := g.hers.holds(s)
	if !g.erred && g.verdict.Guilty == 0 {
		g.current.Decision = &Decision{Node: acting.name, Values: s, FilledIn: g.box.fillIn(g.hers.text, s), IsYes: isYes}
		g.erred = isYes != g.rafts.holds(s)
	}
	return isYes
}

// playAgainst returns a verdict of the kind Refuted, if the script has seen a wrong decision and the damage.
func playAgainst(box RuleBox, hers, rafts *formula, nodes int, script func(*game)) Verdict {
	g := &game{board: newBoard(Puzzle{Name: box.Name, Nodes: nodes}, false), box: box, hers: hers, rafts: rafts}
	defer g.close()
	g.isSetUp, playing = false, g // as in a puzzle's position, every move is allowed
	script(g)
	if g.verdict.Guilty == 0 || g.verdict.Says == "" {
		return Verdict{}
	}
	g.verdict.Kind = Refuted
	return g.verdict
}

// position ends the first scene, which tells only where the moves have led.
func (g *game) position(format string, args ...any) {
	g.current = Scene{}
	g.scene(format, args...)
}

// scene ends a scene.
func (g *game) scene(format string, args ...any) {
	g.current.Text = fmt.Sprintf(format, args...)
	g.current.Board.Tickets = g.tickets
	for _, m := range g.machines {
		row := m.row()
		row.Inbox, row.Notes = nil, nil
		g.current.Board.Rows = append(g.current.Board.Rows, row)
	}
	g.verdict.Game = append(g.verdict.Game, g.current)
	g.current, g.erred = Scene{}, false
}

// blame makes the current scene the guilty one, if the rule has erred in it.
func (g *game) blame(hint string) {
	if g.erred {
		g.verdict.Guilty, g.verdict.Hint = len(g.verdict.Game), hint
	}
}

// do makes a move, and adds what follows from it to the scene.
func (g *game) do(move string) {
	g.play(move)
	g.report(g.lines)
}

// newsworthy matches the events that a scene tells: those about the seat, and who leads.
var newsworthy = regexp.MustCompile(`Alice|Bob|leads`)

func (g *game) report(lines []Line) {
	for _, line := range lines {
		if newsworthy.MatchString(line.Text) {
			g.current.Lines = append(g.current.Lines, line)
		}
	}
}

// exchange delivers the calls that match, and their replies, until none is left.
func (g *game) exchange(matches func(*call) bool) {
	for range maxDeliveries * len(g.machines) {
		i := slices.IndexFunc(g.calls, matches)
		if i < 0 {
			return
		}
		g.do(g.calls[i].move())
	}
}

// campaign lets m's timer run out until it has reached a term. Only the last requests for votes arrive.
func (g *game) campaign(m *machine, term int) {
	for m.node.currentTerm < term {
		g.play("timeout " + m.name)
	}
	g.exchange(func(c *call) bool { return c.kind == voteCall })
}

// send lets a leader bring some followers up to date.
func (g *game) send(from *machine, to ...*machine) {
	g.exchange(func(c *call) bool { return c.caller == from && slices.Contains(to, c.callee) })
}

func (g *game) book(client string, at *machine) {
	g.do(client + ": put seat " + client + " if absent at " + at.name)
}

// order lets Carol add entries to a leader's log. They arrive in one turn, so that a thousand take no time.
func (g *game) order(meals int, at *machine) {
	g.lines = nil
	at.turn(func(n *Node) {
		for range meals {
			meal := []string{"fish", "soup", "cake"}[n.log.Last().Index%3]
			n.propose(Command{Op: "put", Key: "meal", Value: []byte(meal)})
		}
	})
	g.settle()
	g.report(g.lines)
}

// sellAgain lets Bob book at a leader that should know better.
func (g *game) sellAgain(at *machine) {
	g.book("Bob", at)
	g.send(at, g.machines...)
	g.scene("Bob books at %s.", at.name)
	if g.happened[soldTwice] {
		g.verdict.Says = "Alice and Bob both hear “ok” for the one seat."
	}
}
