//go:build js && wasm

// Command nodes lets a page run the nodes of the steps. It gives the page an object:
//
//	zeyrho.tours()             see world.Tour; JSON, like all answers
//	zeyrho.plan(i)             the run of a tour
//	zeyrho.begin(w, settings)  w is the world: 0, or 1 for the other half of a split screen
//	zeyrho.run(w, until)       in milliseconds
//	zeyrho.do(w, action)       now; see world.World.Try
//	zeyrho.state(w)
package main

import (
	"encoding/json"
	"syscall/js"
	"time"

	"zeyrho/harness/site/playground/world"
)

func main() {
	var worlds [2]*world.World
	api := js.Global().Get("Object").New()
	give := func(name string, f func(a []js.Value) any) {
		api.Set(name, js.FuncOf(func(_ js.Value, a []js.Value) any { return f(a) }))
	}
	give("tours", func([]js.Value) any { return asJSON(world.Tours()) })
	give("plan", func(a []js.Value) any {
		run, _, err := world.Tours()[a[0].Int()].Play()
		if err != nil {
			return err.Error()
		}
		return asJSON(run)
	})
	give("begin", func(a []js.Value) any {
		var s world.Settings
		if err := json.Unmarshal([]byte(a[1].String()), &s); err != nil {
			return err.Error()
		}
		if w := worlds[a[0].Int()]; w != nil {
			w.Close()
		}
		worlds[a[0].Int()] = world.New(s)
		return ""
	})
	give("run", func(a []js.Value) any {
		worlds[a[0].Int()].Run(time.Duration(a[1].Float() * float64(time.Millisecond)))
		return nil
	})
	give("do", func(a []js.Value) any {
		worlds[a[0].Int()].Try(a[1].String())
		return nil
	})
	give("state", func(a []js.Value) any { return worlds[a[0].Int()].State() })
	js.Global().Set("zeyrho", api)
	select {}
}

func asJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // numbers and strings can always be encoded
	}
	return string(text)
}
