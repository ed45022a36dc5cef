package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"

	"zeyrho/harness/real"
	"zeyrho/steps/01-map/saved"
)

// story is the file docs/runs/NAME.story.txt, which says what happens to some nodes. The nodes decide
// the rest: who gets a vote, what is committed, and what is replaced.
//
//	title TEXT   the alternative text
//	step 05      the nodes are those of this column of the matrix; without it, those of stage 07
//	from 3       earlier entries are not drawn
//	watch 4      an arrow points at this index
//	show TEXT    the logs are drawn, with this caption
//
// Every other line is a move: see playStep and playStage.
type story struct {
	strip    // has no frames until the story is played
	step     string
	moves    []string
	captions []string
}

var errNoStory = errors.New("there is no such story")

// drawStory draws the story with that name. A name that ends in -wide asks for a slide's layout.
func drawStory(name string, w io.Writer) error {
	name, wide := strings.CutSuffix(name, "-wide")
	s, err := playStory(name)
	if err != nil {
		return fmt.Errorf("playing %s: %w", name, err)
	}
	if wide {
		return s.drawWide(w)
	}
	return s.drawTall(w)
}

func playStory(name string) (strip, error) {
	root, err := real.Root(".")
	if err != nil {
		return strip{}, err
	}
	text, err := saved.ReadFile(filepath.Join(root, "docs", "runs", name+".story.txt"))
	if errors.Is(err, fs.ErrNotExist) {
		return strip{}, errNoStory
	}
	if err != nil {
		return strip{}, err
	}
	s, err := readStory(string(text))
	if err != nil {
		return strip{}, err
	}

	if s.step == "" {
		s.frames, err = playStage(root, s.moves)
	} else {
		s.frames, err = playStep(s.step, s.moves)
	}
	for i := range s.frames {
		s.frames[i].caption = s.captions[i]
	}
	return s.strip, err
}

func readStory(text string) (s story, err error) {
	s.from = 1
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		verb, rest, _ := strings.Cut(line, " ")
		switch verb {
		case "":
		case "title":
			s.title = rest
		case "step":
			s.step = rest
		case "from":
			s.from, err = strconv.Atoi(rest)
		case "watch":
			s.watched, err = strconv.Atoi(rest)
		case "show":
			s.captions = append(s.captions, rest)
			s.moves = append(s.moves, verb)
		default:
			s.moves = append(s.moves, line)
		}
		if err != nil {
			return story{}, fmt.Errorf("%q: %w", line, err)
		}
	}
	return s, nil
}
