package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"zeyrho/harness/internal/stories/boxes"
	"zeyrho/harness/internal/stories/diagram"
	"zeyrho/harness/internal/stories/prompt"
	"zeyrho/harness/internal/stories/storyrun"
)

// setUps holds the moves that are made before the reader's first, by step.
var setUps = map[string]string{
	"05": "sandbox\ncluster",
	"06": "sandbox\ncluster every=1000\nAlice: connect\nBob: connect\nwait",
	"07": "sandbox\ncluster",
}

// runSandbox lets the reader make all the moves, on a new cluster.
func (s *session) runSandbox(ctx context.Context) error {
	if setUps[s.step] == "" {
		return fmt.Errorf("step %s has no cluster to play with", s.step)
	}
	s.story = storyrun.Run{Test: "TestScripts", Script: "sandbox"}
	events, err := s.replayWith(ctx, setUps[s.step])
	if err != nil {
		return prompt.InWords(err)
	}
	if failures := storyrun.Only(events, storyrun.Failure, storyrun.Impossible, storyrun.Misread); len(failures) > 0 {
		return errors.New("your code cannot start a cluster:\n" + storyrun.Text(failures))
	}
	s.shown = append(s.shown, events)

	fmt.Fprintf(s.out, "Three nodes of step %s. Nothing happens until you type it; help lists the moves.\n%s\n", s.step, boxes.Legend)
	if len(s.change.Packages()) > 0 { // it may be left from an earlier lab
		fmt.Fprintln(s.out, s.change)
	}
	s.draw()
	s.in.Play(ctx, s)
	return ctx.Err()
}

// keepInSandbox shows a move, the picture if it has changed, and the harm that it has done.
func (s *session) keepInSandbox(move []storyrun.Event) {
	before := s.picture()
	s.shown = append(s.shown, move)
	now := s.picture()

	var lines, harms []storyrun.Event
	for _, e := range s.withoutEcho(move) {
		if harm, is := strings.CutPrefix(e.Text, storyrun.HarmMark); is && e.Kind == storyrun.Detail {
			harms = append(harms, storyrun.Event{Kind: storyrun.Failure, Text: harm})
		} else {
			lines = append(lines, e)
		}
	}
	show(s.out, lines)
	switch {
	case !reflect.DeepEqual(before.Logs, now.Logs), !reflect.DeepEqual(before.Lanes, now.Lanes):
		s.draw()
	case storyrun.Text(lines) == "":
		s.say("nothing changes that you can see")
	}
	show(s.out, harms)
}

// withoutEcho leaves out the moves in a sandbox, where the reader sees them behind the prompt.
func (s *session) withoutEcho(events []storyrun.Event) []storyrun.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e storyrun.Event) bool { return s.isSandbox && e.Kind == storyrun.Move })
}

func (s *session) pictures() []diagram.State { return boxes.PicturesIn(slices.Concat(s.shown...)) }

func (s *session) picture() diagram.State {
	all := s.pictures()
	return all[len(all)-1]
}

func (s *session) draw() { fmt.Fprint(s.out, boxes.Logs(s.pictures()), boxes.Lanes(s.picture())) }
