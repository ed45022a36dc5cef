package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/real"
	"zeyrho/steps/01-map/saved"
)

// story says what happens to some nodes. The nodes decide the rest: who gets a vote, what is committed,
// and what is replaced. It is one of a step's own stories, or a file in docs/runs if no step tells it.
// These lines say how it is drawn:
//
//	picture name 05-refused            its name, which begins with its step
//	picture title TEXT                 the alternative text
//	picture from 3                     earlier entries are not drawn
//	picture arrow n2 n1 /refused/ no   just before "show": the message with that word is drawn as “no”
//	picture show TEXT                  the logs are drawn, with this caption
//	picture ✓ TEXT                     why nobody is hurt, or with ✗, who is. The run must agree
//
// If the moves begin with "nodes", the small store plays them: see playStage. Otherwise see playStep.
type story struct {
	strip    // has no frames until the story is played
	step     string
	moves    []string
	captions []string
	hurts    bool // whether the verdict is ✗
}

// forTheTest matches the lines of a step's story that a picture has no use for.
var forTheTest = regexp.MustCompile(`^(#|(Title|Rule|Function|Read|Without):|\w+ hears )`)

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
	text, err := findStory(root, name)
	if err != nil {
		return strip{}, err
	}
	s, err := readStory(text)
	if err != nil {
		return strip{}, err
	}
	return s.play(root)
}

// findStory returns the text of the story that has a picture with that name.
func findStory(root, name string) (string, error) {
	ofSteps, _ := fs.Glob(os.DirFS(root), "steps/*/stories/[^.]*.txt") // both patterns are valid
	others, _ := fs.Glob(os.DirFS(root), "docs/runs/[^.]*.story.txt")
	for _, file := range slices.Concat(ofSteps, others) {
		text, err := saved.ReadFile(filepath.Join(root, file))
		if err != nil {
			return "", err
		}
		for line := range strings.Lines(string(text)) {
			if strings.TrimSpace(line) == "picture name "+name {
				return string(text), nil
			}
		}
	}
	return "", errNoStory
}

func (s story) play(root string) (strip, error) {
	var err error
	if strings.HasPrefix(s.moves[0], "nodes ") {
		s.frames, err = playStage(root, s.moves)
	} else {
		s.frames, err = playStep(s.step, s.moves)
	}
	if err != nil {
		return strip{}, err
	}
	if s.harmful() != s.hurts {
		return strip{}, fmt.Errorf("the run contradicts the verdict %q", s.verdict)
	}
	for i := range s.frames {
		s.frames[i].caption = s.captions[i]
	}
	return s.strip, nil
}

func readStory(text string) (s story, err error) {
	s.from = 1
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if direction, ok := strings.CutPrefix(line, "picture "); ok {
			err = s.direct(direction)
		} else if line != "" && !forTheTest.MatchString(line) {
			s.moves = append(s.moves, line)
		}
		if err != nil {
			return story{}, fmt.Errorf("%q: %w", line, err)
		}
	}
	if len(s.captions) == 0 {
		return story{}, errors.New(`it needs a line "picture show TEXT"`)
	}
	return s, checkArrows(s.moves)
}

// checkArrows refuses an arrow that no frame would show.
func checkArrows(moves []string) error {
	isArrow := func(move string) bool { return strings.HasPrefix(move, "arrow ") }
	next := ""
	for _, move := range slices.Backward(moves) {
		if isArrow(move) && !isArrow(next) && next != "show" {
			return fmt.Errorf(`%q must come just before "picture show"`, move)
		}
		next = move
	}
	return nil
}

// direct takes in what follows the word "picture" on a line.
func (s *story) direct(direction string) (err error) {
	switch verb, rest, _ := strings.Cut(direction, " "); verb {
	case "name":
		s.step, _, _ = strings.Cut(rest, "-")
	case "title":
		s.title = rest
	case "from":
		s.from, err = strconv.Atoi(rest)
	case "arrow":
		s.moves = append(s.moves, direction)
	case "show":
		s.captions = append(s.captions, rest)
		s.moves = append(s.moves, verb)
	case "✓", "✗":
		s.verdict = rest
		s.hurts = verb == "✗"
	default:
		return errors.New("a picture has name, title, from, arrow, show, ✓ and ✗")
	}
	return err
}
