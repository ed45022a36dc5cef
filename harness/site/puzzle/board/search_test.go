//go:build board && !js

package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var winsFile = flag.String("wins", "", "write the shortest wins that a search finds to this `file`")

// searchBudget is how many games the search plays for one puzzle.
const searchBudget = 20_000

// fingerprint tells apart two boards from which the game may go on differently.
func (b *board) fingerprint(v View) [sha256.Size]byte {
	var text []byte
	for _, row := range v.Rows {
		slices.SortFunc(row.Inbox, func(x, y Button) int { return strings.Compare(x.Label, y.Label) })
		text = fmt.Append(text, row)
	}
	for _, m := range b.machines {
		text = fmt.Append(text, m.node.votes)
		for _, p := range m.node.peers {
			text = fmt.Append(text, p.nextIndex, p.matchIndex)
		}
	}
	return sha256.Sum256(fmt.Append(text, v.Clients, v.Harms, b.seated))
}

// search plays games in order of their length, up to that of the answer. It returns those that win, and the length up
// to which it has tried all.
func search(p Puzzle) (wins [][]string, complete int) {
	seen, games := map[[sha256.Size]byte]bool{}, 0
	level := [][]string{nil}
	for length := 0; length <= len(p.Answer); length++ {
		var next [][]string
		for _, moves := range level {
			if games++; games > searchBudget {
				return wins, length - 1
			}
			b := newBoard(p, false)
			for _, move := range moves {
				b.play(move)
			}
			v := b.view()
			offers, key := offered(v), b.fingerprint(v)
			b.close()
			if v.IsWon && !seen[key] {
				wins = append(wins, moves)
			}
			if !v.IsWon && !seen[key] && v.DeadEnd == "" {
				for _, move := range offers {
					next = append(next, append(slices.Clone(moves), move))
				}
			}
			seen[key] = true
		}
		level = next
	}
	return wins, len(p.Answer)
}

// shrink leaves out moves for as long as the rest still wins.
func shrink(p Puzzle, moves []string) []string {
	for _, width := range []int{1, 2} {
		for i := len(moves) - width; i >= 0; i-- {
			if fewer := slices.Delete(slices.Clone(moves), i, i+width); show(p, fewer, false).IsWon {
				return shrink(p, fewer)
			}
		}
	}
	return moves
}

// wander plays at random, after a part of the answer, until it wins. It also returns the dead ends that it was shown,
// and adds the facts that it met to wasTrue.
func wander(p Puzzle, seed uint64, wasTrue map[string]bool) (moves, deadEnds []string, isWon bool) {
	random := rand.New(rand.NewPCG(seed, 1))
	b := newBoard(p, false)
	defer b.close()
	start := answerOf(p)[:random.IntN(len(p.Answer))]
	for len(moves) < 25 && !b.isWon {
		offers := offered(b.view())
		if len(moves) < len(start) {
			offers = start[len(moves):][:1]
		}
		if len(offers) == 0 {
			break
		}
		if slices.Contains(offers, "deliver") && random.IntN(3) == 0 {
			offers = []string{"deliver"}
		}
		moves = append(moves, offers[random.IntN(len(offers))])
		b.play(moves[len(moves)-1])
		for _, fact := range factsOf(p) {
			wasTrue[fact] = wasTrue[fact] || b.holds(fact)
		}
		if says := b.deadEnd(); says != "" {
			deadEnds = append(deadEnds, says)
		}
	}
	return moves, deadEnds, b.isWon
}

func factsOf(p Puzzle) (facts []string) {
	for _, c := range append([]Condition{p.Won}, p.DeadEnds...) {
		facts = slices.Concat(facts, c.If, c.Unless)
	}
	return facts
}

// who matches what two wins may differ in and still have the same idea.
var who = regexp.MustCompile(`n\d|Alice|Bob`)

func ideaOf(moves []string) string {
	return strings.Join(slices.Sorted(slices.Values(strings.Split(who.ReplaceAllString(strings.Join(moves, ";"), ""), ";"))), ";")
}

// The file is for people: whoever changes a puzzle reads whether each of its wins still has the right reason.
func TestSearchForShortWinsAndFalseDeadEnds(t *testing.T) {
	if *winsFile == "" {
		t.Skip("takes a minute: -wins FILE")
	}
	var report strings.Builder
	for _, p := range puzzles() {
		if len(p.Answer) == 0 {
			continue
		}
		wins, complete := search(p)
		shown, wasTrue := map[string]bool{}, map[string]bool{}
		for seed := range uint64(1000) {
			moves, deadEnds, isWon := wander(p, seed, wasTrue)
			for _, says := range deadEnds {
				shown[says] = true
			}
			if isWon && len(deadEnds) > 0 {
				t.Errorf("%s says “%s”, but this wins: %s", p.Name, deadEnds[0], strings.Join(moves, "; "))
			}
			if isWon && seed < 100 {
				wins = append(wins, shrink(p, moves))
			}
		}
		for _, fact := range factsOf(p) {
			if !wasTrue[fact] {
				t.Errorf("%s: %q never holds. Is it misspelt?", p.Name, fact)
			}
		}
		for _, deadEnd := range p.DeadEnds {
			if !shown[deadEnd.Says] {
				t.Errorf("%s never says “%s”", p.Name, deadEnd.Says)
			}
		}

		fmt.Fprintf(&report, "%s: its answer has %d moves. All games of up to %d were tried, and random longer ones.\n", p.Name, len(p.Answer), complete)
		slices.SortStableFunc(wins, func(x, y []string) int { return len(x) - len(y) })
		ideas := map[string]bool{}
		for _, moves := range wins {
			if idea := ideaOf(moves); len(moves) <= len(p.Answer) && !ideas[idea] && len(shrink(p, moves)) == len(moves) {
				ideas[idea] = true
				fmt.Fprintf(&report, "  %d: %s\n", len(moves), strings.Join(moves, "; "))
			}
			if p.Rule != "" && p.Unsaved == "" && show(p, moves, true).IsWon {
				t.Errorf("%s is won with its rule, too: %s", p.Name, strings.Join(moves, "; "))
			}
		}
	}
	if err := os.WriteFile(*winsFile, []byte(report.String()), 0o644); err != nil {
		t.Error(err)
	}
}
