package search

import "fmt"

// World defines where a search begins and how far it goes.
type World struct {
	Name     string
	Question string
	Nodes    int
	before   []step // the steps taken after n1 was elected and all nodes caught up
	Bounds
	meetings []twoPhaseCase // if set, the world has these instead of nodes
}

// campaigns is the step in which a node hears nobody and asks for votes; the nodes in heard hear it.
func campaigns(id int8, heard ...int) step { return happens(id, expires, 0, heard...) }

// hear is the step in which the messages of the previous step arrive at some nodes. Their replies
// do not arrive yet. It is for use in World.before.
func hear(who ...int) step { return happens(1, arrives, 0, who...) }

func happens(id int8, k kind, arg int32, heard ...int) step {
	t := step{node: id - 1, input: input{k, arg}}
	for _, other := range heard {
		t.reach |= 1 << (other - 1)
	}
	return t
}

// Worlds returns all the worlds.
func Worlds() []World {
	return []World{
		{
			Name: "write", Question: "Somebody writes, the power fails, another node becomes a candidate: is anything lost?",
			Nodes: 3, Bounds: Bounds{Depth: 5, Elections: 1, Restarts: 1, Writes: 1},
		}, {
			Name: "read", Question: "n3 was elected, but n1 does not know; somebody writes, and somebody reads: is the read up to date?",
			Nodes: 3, Bounds: Bounds{Depth: 4, Writes: 1, Reads: 1},
			before: []step{campaigns(3, 2), happens(3, beats, 0, 2), hear(2), hear(3)},
		}, {
			Name: "late-answer", Question: "n2 confirmed that n1 leads, then elected n3 before n1 got the reply; somebody writes, and somebody reads: is the read up to date?",
			Nodes: 3, Bounds: Bounds{Depth: 4, Writes: 1, Reads: 1},
			before: []step{happens(1, asks, 0), hear(2), campaigns(3, 2), happens(3, beats, 0, 2), hear(2), hear(3)},
		}, {
			Name: "two-sides", Question: "n3 was elected by two of the others, but n1 and n4 do not know; somebody writes, and somebody reads: is the read up to date?",
			Nodes: 5, Bounds: Bounds{Depth: 3, Writes: 1, Reads: 1},
			before: []step{campaigns(3, 2, 5), happens(3, beats, 0, 2, 5), hear(2, 5), hear(3)},
		}, {
			Name: "elections", Question: "Two nodes become candidates: does each lead only where it may?",
			Nodes: 3, Bounds: Bounds{Depth: 6, Elections: 2},
		}, {
			Name: "two-ends", Question: "n1 has an entry that nobody else has, and n3 was elected without it; then they lead in turn: do committed entries stay?",
			Nodes: 3, Bounds: Bounds{Depth: 5, Elections: 2},
			before: []step{happens(1, fills, 1), campaigns(3, 2)},
		}, {
			Name: "members", Question: "n1 has removed n2, and nobody knows; n3 was elected without it and may remove another node: do they find two majorities?",
			Nodes: 4, Bounds: Bounds{Depth: 3, Elections: 1, Removals: 1},
			before: []step{happens(1, removes, 2), campaigns(3, 2, 4), happens(3, beats, 0, 2)},
		}, {
			Name: "any-order", Question: "Two transactions across two groups of step 08 have read the same keys, and somebody presumes their clients dead: does any order of the requests break a promise?",
			meetings: twoPhaseCases(),
		},
	}
}

// Find returns the world with a name.
func Find(name string) (World, error) {
	for _, w := range Worlds() {
		if w.Name == name {
			return w, nil
		}
	}
	return World{}, fmt.Errorf("there is no world %q to search", name)
}
