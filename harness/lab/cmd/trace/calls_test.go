package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/lab/player/probe"
	"zeyrho/harness/lab/story/storyrun"
)

const tick, handle = "Tick a.go:1", "Handle a.go:5"

// shown returns what why prints for a move in which the wanted functions are shown line by line.
func shown(wanted []string, move ...[]storyrun.Event) string {
	program := &probe.Program{Sites: []probe.Site{
		{Number: 0, Line: 2, Source: "n++", Function: tick},
		{Number: 1, Line: 6, Source: "if idle {", Function: handle, IsTest: true},
	}}
	var out strings.Builder
	var events []storyrun.Event
	for _, part := range move {
		events = append(events, part...)
	}
	c := calls{out: &out, program: program, wanted: wanted, namesOthers: true}
	c.show(events)
	return out.String()
}

func turn(node string, last ...storyrun.Event) []storyrun.Event {
	events := []storyrun.Event{
		{Kind: storyrun.Turn, Text: node},
		{Kind: storyrun.Call, Text: handle}, {Kind: storyrun.Line, Site: 1},
		{Kind: storyrun.Call, Text: tick}, {Kind: storyrun.Line, Site: 0},
	}
	return append(append(events, last...), storyrun.Event{Kind: storyrun.Turn})
}

func TestAPrintFollowsItsFunctionsAndWhatDidNothingIsLeftOut(t *testing.T) {
	assert.Equal(t, "    n2 runs Tick\n  | here\n", shown(nil, turn("n1"), turn("n2", storyrun.Event{Kind: storyrun.Print, Text: "here"})))
}

func TestAWantedFunctionIsShownOnceForAllIdleTurnsOfANode(t *testing.T) {
	want := "    n1 runs Tick, a.go:1\n        2  n++\n"
	assert.Equal(t, want+strings.Replace(want, "n1", "n2", 1), shown([]string{tick}, turn("n1"), turn("n2"), turn("n1"), turn("n2")))
}

func TestCallsAfterTheStoryAreLeftOut(t *testing.T) {
	assert.Empty(t, shown([]string{tick}, []storyrun.Event{{Kind: storyrun.Call, Text: tick}, {Kind: storyrun.Ended}}))
}
