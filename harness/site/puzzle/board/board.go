//go:build board

// Board plays a puzzle on stage 07 of the small store.
//
// These files compile only together with that stage; package puzzle puts the two together. They take the place of
// its disk (machine.go), and of its network and its clock (network.go). A node acts only when a move tells it to.
package main

import (
	"cmp"
	_ "embed" // for the puzzles
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// The limits of a board.
const (
	maxMoves      = 100
	maxEntries    = 4  // in a log
	visiblePlaces = 3  // for messages, in a row. Further ones need scrolling
	maxDeliveries = 60 // in one "deliver"
)

// The rules that the board adds to the stage, as a puzzle's Lacks names them.
const (
	ruleOfTerms    = "terms"
	ruleOfFailover = "a safe failover"
	ruleOfReads    = "reads through the log"
)

//go:embed puzzles.json
var puzzlesJSON []byte

func puzzles() (all []Puzzle) {
	must(json.Unmarshal(puzzlesJSON, &all))
	return all
}

// board is one game. Only one may be played at a time, because the missing rule is global.
type board struct {
	Puzzle
	added    string // the rule that the board adds, or ""
	hasTerms bool   // whether it shows terms
	isSetUp  bool   // whether the moves of the position have been made

	machines []*machine
	calls    []*call // the oldest first
	requests []request

	asked, heard     map[string]string // each client's latest request, and its answer
	happened         map[string]bool   // facts
	votes            map[ballot]int
	tickets          []string // the clients whose bookings were acknowledged
	ticket           *request // the first booking that was acknowledged
	seated, seatedBy string   // the first client to whom a map gave the seat, and that map's node

	lines     []Line // of the move that is being made
	narrative []Step
	harms     []string
	isWon     bool
}

// newBoard sets up a puzzle's position. The caller must close the board.
func newBoard(p Puzzle, hasRule bool) *board {
	planted = p.Name
	added := ""
	if hasRule {
		planted, added = "", p.Lacks
	}
	b := &board{
		Puzzle: p, added: added, hasTerms: !p.NoTerms || added == ruleOfTerms,
		asked: map[string]string{}, heard: map[string]string{}, happened: map[string]bool{}, votes: map[ballot]int{},
	}
	for i := range cmp.Or(p.Nodes, 3) {
		b.machines = append(b.machines, &machine{board: b, name: fmt.Sprint("n", i+1)})
	}
	for _, m := range b.machines {
		m.insertDisk()
	}
	for line := range strings.Lines(p.Position) {
		if move := strings.TrimSpace(line); !b.play(move) {
			panic(fmt.Sprintf("%s: the position's move %q is not possible", p.Name, move))
		}
	}
	b.isSetUp, b.narrative = true, nil
	return b
}

// close lets the functions end that still wait for a reply.
func (b *board) close() { b.drop(func(*call) bool { return true }) }

// play makes a move, and reports whether it was possible.
func (b *board) play(move string) bool {
	b.lines = nil
	do := b.parse(move)
	if do == nil {
		b.say("With the rule, this move no longer comes up.")
	} else {
		do()
		b.settle()
	}
	b.narrative = append(b.narrative, Step{move, b.lines})
	b.isWon = b.isWon || b.isSetUp && b.meets(b.Won)
	return do != nil
}

func (b *board) machine(name string) *machine {
	if i := slices.IndexFunc(b.machines, func(m *machine) bool { return m.name == name }); i >= 0 {
		return b.machines[i]
	}
	return nil
}

func (b *board) say(format string, args ...any) {
	b.lines = append(b.lines, Line{Text: b.spell(fmt.Sprintf(format, args...))})
}

// spell leaves out the terms, if the board has none.
func (b *board) spell(text string) string {
	if b.hasTerms {
		return text
	}
	return terms.ReplaceAllString(text, "")
}
