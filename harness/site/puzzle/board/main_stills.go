//go:build board && !js

package main

import (
	"fmt"
	"os"
)

// main prints JSON: the views of the story whose lines are its arguments or, without any, every puzzle as Played.
// With -rule, the name of a box and some rules, it prints their verdicts.
func main() {
	if len(os.Args) > 2 && os.Args[1] == "-rule" {
		var verdicts []Verdict
		for _, rule := range os.Args[3:] {
			verdicts = append(verdicts, judge(boxCalled(os.Args[2]), rule))
		}
		fmt.Printf("%s", toJSON(verdicts))
		return
	}
	if len(os.Args) > 1 {
		fmt.Printf("%s", toJSON(tell(os.Args[1:])))
		return
	}
	var all []Played
	for _, p := range puzzles() {
		all = append(all, Played{p, show(p, nil, false), show(p, answerOf(p), false)})
	}
	fmt.Printf("%s", toJSON(all))
}

func answerOf(p Puzzle) (moves []string) {
	for _, move := range p.Answer {
		moves = append(moves, move.Do)
	}
	return moves
}
