package play

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/site/strip"
)

// This file finds what has happened between two frames, which the state in the second no longer shows.

// befalls says what a verb of a script does to its node.
var befalls = map[string]string{
	"kill": "crashes", "crash": "crashes", "power-loss": "the power fails", "start": "restarts", "restart": "restarts",
	"pause": "is suspended", "resume": "wakes up", "cut": "is cut off",
	"timeout": "its timer runs out", "elect": "is elected", "promote": "is promoted",
}

// incidents returns a lane for each node that something has befallen. In a story without nodes, it
// returns one for the moves that are not a client's.
func (r *recording) incidents(since span) (lanes []diagram.Lane) {
	add := func(owner, text string) {
		i := slices.IndexFunc(lanes, func(l diagram.Lane) bool { return l.Owner == owner })
		if i < 0 {
			i, lanes = len(lanes), append(lanes, diagram.Lane{Owner: owner, Name: "just now"})
		}
		lanes[i].Boxes = append(lanes[i].Boxes, diagram.Box{Text: text, Hue: 5, Style: diagram.Held})
	}

	for _, e := range r.Events[since.from:since.to] {
		if e.Kind != storyrun.Move || e.Client != "" {
			continue
		}
		switch verb, node, _ := strings.Cut(e.Text, " "); {
		case r.step < firstScripts:
			add("", e.Text)
		case befalls[verb] != "":
			add(node, befalls[verb])
		}
	}
	return lanes
}

// firstScripts is the first step whose stories are scripts. The moves of earlier ones are sentences.
const firstScripts = "05"

// arrivals returns, for each piece of text, the latest message that has it and was under way.
func (r *recording) arrivals(pieces []string, since span) (all []diagram.Message, err error) {
	var sent []diagram.Message
	for _, e := range storyrun.Only(r.Events[since.from:since.to], storyrun.Picture) {
		sent = append(sent, e.State.Messages...)
	}
	slices.Reverse(sent)

	for _, piece := range pieces {
		i := slices.IndexFunc(sent, func(m diagram.Message) bool { return m.Fate == "" && strings.Contains(describeMessage(m), piece) })
		if i < 0 || slices.Contains(r.Events[since.to].State.Messages, sent[i]) {
			return nil, fmt.Errorf("no message with %q has arrived since the previous frame", piece)
		}
		m := sent[i]
		m.Fate = strip.Arrived
		all = append(all, m)
	}
	return all, nil
}

// calls returns an arrow for each of the requests that was sent or answered. It leads to the node that
// the request names, or else to server.
func (r *recording) calls(requests []strip.Request, server string, since span) (all []strip.Call) {
	for _, q := range requests {
		call := strip.Call{Client: q.Client, Server: server}
		if _, node, namesOne := strings.Cut(q.Text, ", at "); namesOne {
			call.Server = node
		}
		for _, e := range r.Events[since.from:since.to] {
			if e.Client == q.Client {
				call.Asks = call.Asks || e.Kind == storyrun.Move
				call.Hears = call.Hears || e.Kind == storyrun.Answer && q.Heard != ""
			}
		}
		if call.Server != "" && (call.Asks || call.Hears) {
			all = append(all, call)
		}
	}
	return all
}
