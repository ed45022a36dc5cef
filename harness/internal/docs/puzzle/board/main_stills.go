//go:build board && !js

package main

import "os"

// main prints every puzzle as Played, in JSON.
func main() {
	var all []Played
	for _, p := range puzzles() {
		all = append(all, Played{p, show(p, nil, false), show(p, answerOf(p), false)})
	}
	_, err := os.Stdout.Write(toJSON(all))
	must(err)
}

func answerOf(p Puzzle) (moves []string) {
	for _, move := range p.Answer {
		moves = append(moves, move.Do)
	}
	return moves
}
