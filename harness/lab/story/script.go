package story

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"zeyrho/harness/internal/tale"
	"zeyrho/steps/01-map/saved"
)

// A Player makes one move of a script. If client is not "", it must pass the answer to Story.Answer.
// An error means that the move is impossible now, and the story goes on.
type Player func(client string, words []string) error

// ErrMisread is wrapped by a Player's error for words that it does not understand or use. That
// ends the story.
var ErrMisread = errors.New("cannot read that")

var (
	number      = regexp.MustCompile(`^\d+-`)
	expectation = regexp.MustCompile(`^(\p{Lu}\pL*) hears (.+)`)
	placeInStep = regexp.MustCompile(`steps/\S+\.go:\d+`)
)

// Scripts plays the files NN-NAME.txt in the test's folder. The first paragraph of a script has the
// fields of About, of which only the title is required:
//
//	Title: A follower knows what the leader has committed
//
//	cluster nodes=3
//	# Narration.
//	Alice: write n1 put seat Alice
//	settle
//	Alice hears ok or unknown
//
// A line that begins with "picture" is left to the program that draws the story.
func Scripts(t *testing.T, newPlayer func(*Story) Player) {
	files, _ := filepath.Glob("[^.]*.txt") // the pattern is valid
	if file := os.Getenv(tale.ScriptVariable); file != "" {
		files = []string{file}
	}
	if len(files) == 0 {
		t.Fatal("this folder has no script")
	}
	for _, file := range files {
		name := number.ReplaceAllString(strings.TrimSuffix(filepath.Base(file), ".txt"), "")
		t.Run(name, func(t *testing.T) {
			about, body, err := readScript(file)
			s := begin(t, tale.Tale{Name: name, Script: file, About: about})
			if err == nil {
				err = s.play(body, newPlayer(s))
			}
			if err != nil {
				s.add(tale.Event{Kind: tale.Misread, Text: err.Error()})
			}
		})
	}
}

func readScript(file string) (about tale.About, body []string, err error) {
	about.Title = file
	text, err := saved.ReadFile(file)
	if err != nil {
		return about, nil, err
	}
	fields := map[string]*string{
		"Title": &about.Title, "Rule": &about.Rule, "Function": &about.Function,
		"Read": &about.Read, "Without": &about.Without,
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for i, line := range lines {
		if strings.TrimSpace(line) == "" {
			return about, lines[i:], nil
		}
		name, value, _ := strings.Cut(line, ":")
		if fields[name] == nil {
			return about, nil, fmt.Errorf("%s: a script begins with “Title: …” and an empty line, and not with %q", file, line)
		}
		*fields[name] = strings.TrimSpace(value)
	}
	return about, nil, fmt.Errorf("%s has no moves", file)
}

func (s *Story) play(lines []string, p Player) error {
	var narration []string
	for _, line := range append(lines, "") {
		line = strings.TrimSpace(line)
		if text, ok := strings.CutPrefix(line, "#"); ok {
			narration = append(narration, strings.TrimSpace(text))
			continue
		}
		if len(narration) > 0 {
			s.Say("%s", strings.Join(narration, " "))
			narration = nil
		}

		expects := expectation.FindStringSubmatch(line)
		switch {
		case line == "" || strings.HasPrefix(line, "picture "):
		case expects != nil:
			s.Expect(expects[1], strings.Split(expects[2], " or ")...)
		default:
			if err := s.makeMove(line, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// makeMove returns an error only if the story cannot go on.
func (s *Story) makeMove(line string, p Player) error {
	defer func() {
		if reason := recover(); reason != nil {
			place := placeInStep.FindString(string(debug.Stack()))
			s.add(tale.Event{Kind: tale.Failure, Text: fmt.Sprintf("panic: %v\n%s", reason, place)})
		}
	}()

	s.Move("%s", line)
	client, move := splitRequest(line)
	err := p(client, strings.Fields(move))
	if err == nil || errors.Is(err, ErrMisread) {
		return err
	}
	s.add(tale.Event{Kind: tale.Impossible, Text: err.Error()})
	return nil
}
