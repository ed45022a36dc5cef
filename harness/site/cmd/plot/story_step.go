package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/site/strip"
)

// playStep has a step's own stories play s, and returns a frame for each "show".
func playStep(root string, s story) ([]strip.Frame, error) {
	programs := cmdline.Output("plot") // they are kept, so that Go links one only if its step has changed
	if !filepath.IsAbs(programs) {
		programs = filepath.Join(root, programs)
	}
	dir, leave, err := real.Claim(programs)
	if err != nil {
		return nil, err
	}
	defer leave()

	step, _, _ := strings.Cut(filepath.Base(s.file), "-")
	program, err := player.Build(context.Background(), root, step, filepath.Join(dir, step))
	if err != nil {
		return nil, err
	}
	program.Env = []string{storyrun.ScriptVariable + "=" + s.file, storyrun.PicturesVariable + "=1"}
	runs, err := program.Play(context.Background(), "TestScripts")
	if err != nil {
		return nil, err
	}

	c := camera{isBooking: map[string]bool{}}
	for _, e := range runs[0].Events {
		if err := c.see(e); err != nil {
			return nil, fmt.Errorf("%q: %w", c.move, err)
		}
	}
	return c.frames, nil
}

// camera follows the events of a run.
type camera struct {
	next      strip.Frame
	frames    []strip.Frame
	move      string
	told      []string        // the conversation since the last frame
	isBooking map[string]bool // whether each customer's latest request is a put
}

func (c *camera) see(e storyrun.Event) error {
	switch e.Kind {
	case storyrun.Move:
		c.move, c.isBooking[e.Client] = e.Text, slices.Contains(strings.Fields(e.Text), "put")
	case storyrun.Detail:
		c.told = append(c.told, e.Text)
	case storyrun.Picture:
		c.next.Logs = e.State.Logs
	case storyrun.Answer:
		if e.Unsent {
			return errors.New(e.Text)
		}
		if c.isBooking[e.Client] {
			c.next.Answers = append(c.next.Answers, strip.Answer{Customer: e.Client, Word: storyrun.Gist(e.Text)})
		}
	case storyrun.Impossible, storyrun.Misread, storyrun.Failure:
		return errors.New(e.Text)
	}

	switch verbOf(e) {
	case "arrow":
		return c.arrow(e.Text)
	case "show":
		c.frames = append(c.frames, c.next)
		c.next.Messages, c.told = nil, nil
	}
	return nil
}

// arrow adds a message to the next frame, if it was really sent.
func (c *camera) arrow(direction string) error {
	nodes, rest, _ := strings.Cut(direction, " /")
	quote, label, found := strings.Cut(rest, "/ ")
	m := diagram.Message{Text: label}
	if _, err := fmt.Sscanf(nodes, "arrow %s %s", &m.From, &m.To); err != nil || !found {
		return errors.New(`an arrow names two nodes, and ends in "/quote/ label"`)
	}
	matches := func(line string) bool {
		said, between := strings.CutPrefix(line, fmt.Sprintf("%s → %s: ", m.From, m.To))
		return between && strings.Contains(said, quote) && !strings.HasSuffix(said, "(lost)")
	}
	if !slices.ContainsFunc(c.told, matches) {
		return fmt.Errorf("there is no such message since the last frame:\n%s", strings.Join(c.told, "\n"))
	}
	c.next.Messages = append(c.next.Messages, m)
	return nil
}
