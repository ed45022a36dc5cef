package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/site/puzzle"
	"zeyrho/harness/site/strip"
	"zeyrho/harness/util/slicesx"
)

// story says what happens to some nodes. The nodes decide the rest: who gets a vote, what is committed,
// and what is replaced. It is a script docs/runs/NAME.story.txt, whose name begins with its step.
// Its title is the alternative text, and these lines say how it is drawn:
//
//	picture from 3                     earlier entries are not drawn
//	picture arrow n2 n1 /refused/ no   just before "show": the message with that word is drawn as “no”
//	picture show TEXT                  the logs are drawn, with this caption
//	picture ✓ TEXT                     why nobody is hurt, or with ✗, who is. The run must agree
//
// If the moves begin with "nodes", the small store plays them: see puzzle.Frames. Otherwise see playStep.
type story struct {
	strip.Strip // has no frames until the story is played

	file     string
	lines    []storyrun.Event // the moves, and the directions "arrow" and "show"
	captions []string
	hurts    bool // whether the verdict is ✗
}

var errNoStory = errors.New("there is no such story")

// drawStory draws the story with that name. A name that ends in -wide asks for a slide's layout.
func drawStory(name string, w io.Writer) error {
	name, wide := strings.CutSuffix(name, "-wide")
	s, err := playStory(name)
	if err != nil {
		return fmt.Errorf("playing %s: %w", name, err)
	}
	draw := s.DrawTall
	if wide {
		draw = s.DrawWide
	}
	_, err = io.WriteString(w, draw())
	return err
}

func playStory(name string) (strip.Strip, error) {
	root, err := real.Root(".")
	if err != nil {
		return strip.Strip{}, err
	}
	file := filepath.Join(root, "docs", "runs", name+".story.txt")
	if _, err := os.Stat(file); err != nil {
		return strip.Strip{}, errNoStory
	}
	return playFile(root, file)
}

func playFile(root, file string) (strip.Strip, error) {
	s, err := readDirections(file)
	if err != nil {
		return strip.Strip{}, err
	}
	if strings.HasPrefix(s.lines[0].Text, "nodes ") {
		moves := slicesx.Map(s.lines, func(line storyrun.Event) string { return cmp.Or(verbOf(line), line.Text) })
		s.Frames, err = puzzle.Frames(root, moves)
	} else {
		s.Frames, err = playStep(root, s)
	}
	if err != nil {
		return strip.Strip{}, err
	}
	if s.Harmful() != s.hurts {
		return strip.Strip{}, fmt.Errorf("the run contradicts the verdict %q", s.Verdict)
	}
	for i := range s.Frames {
		s.Frames[i].Caption = s.captions[i]
	}
	return s.Strip, nil
}

// readDirections returns a story with everything that its lines about the picture say.
func readDirections(file string) (story, error) {
	about, lines, err := storyrun.ReadScript(file)
	if err != nil {
		return story{}, err
	}
	s := story{file: file, Title: about.Title, From: 1, IsQuestion: true}
	for _, line := range storyrun.Only(lines, storyrun.Move, storyrun.Direction) {
		if line.Kind == storyrun.Move {
			s.lines = append(s.lines, line)
		} else if err := s.direct(line); err != nil {
			return story{}, fmt.Errorf("%q: %w", "picture "+line.Text, err)
		}
	}
	if len(s.captions) == 0 {
		return story{}, errors.New(`it needs a line "picture show TEXT"`)
	}
	return s, checkArrows(s.lines)
}

// verbOf returns the first word of a direction, or "" for any other event.
func verbOf(e storyrun.Event) string {
	if e.Kind != storyrun.Direction {
		return ""
	}
	verb, _, _ := strings.Cut(e.Text, " ")
	return verb
}

// checkArrows refuses an arrow that no frame would show.
func checkArrows(lines []storyrun.Event) error {
	next := ""
	for _, line := range slices.Backward(lines) {
		if verbOf(line) == "arrow" && next != "arrow" && next != "show" {
			return fmt.Errorf(`%q must come just before "picture show"`, line.Text)
		}
		next = verbOf(line)
	}
	return nil
}

// direct takes in what follows the word "picture" on a line.
func (s *story) direct(direction storyrun.Event) (err error) {
	switch verb, rest, _ := strings.Cut(direction.Text, " "); verb {
	case "from":
		s.From, err = strconv.Atoi(rest)
	case "arrow":
		s.lines = append(s.lines, direction)
	case "show":
		s.captions = append(s.captions, rest)
		s.lines = append(s.lines, direction)
	case "✓", "✗":
		s.Verdict, s.IsQuestion = rest, false
		s.hurts = verb == "✗"
	default:
		return errors.New("a picture has from, arrow, show, ✓ and ✗")
	}
	return err
}
