//go:build board && js

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"syscall/js"
)

// main gives the page the function zeyrhoBoard, which takes a game and returns its View, both as JSON.
// It also gives it zeyrhoRule, which takes the name of a box and a rule, and returns a Verdict as JSON.
func main() {
	all := puzzles()
	js.Global().Set("zeyrhoBoard", js.FuncOf(func(_ js.Value, args []js.Value) (view any) {
		defer func() { // an uncaught panic would end every board on the page
			if cause := recover(); cause != nil {
				view = string(toJSON(View{Error: fmt.Sprint("The board has a bug: ", cause)}))
			}
		}()
		var game struct {
			Name    string
			Moves   []string
			HasRule bool
		}
		must(json.Unmarshal([]byte(args[0].String()), &game))
		p := all[slices.IndexFunc(all, func(p Puzzle) bool { return p.Name == game.Name })]
		return string(toJSON(show(p, game.Moves, game.HasRule)))
	}))
	js.Global().Set("zeyrhoRule", js.FuncOf(func(_ js.Value, args []js.Value) (verdict any) {
		defer func() {
			if cause := recover(); cause != nil {
				verdict = string(toJSON(Verdict{Kind: Unjudged, Says: fmt.Sprint("The board has a bug: ", cause)}))
			}
		}()
		return string(toJSON(judge(boxCalled(args[0].String()), args[1].String())))
	}))
	select {}
}
