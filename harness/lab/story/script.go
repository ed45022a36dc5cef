package story

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/stacktrace"
)

// A Player makes one move of a script. If client is not "", it must pass the answer to Story.Answer.
// An error means that the move is impossible now, and the story goes on.
type Player func(client string, words []string) error

// ErrMisread is wrapped by a Player's error for words that it does not understand or use. That
// ends the story.
var ErrMisread = errors.New("invalid move")

var number = regexp.MustCompile(`^\d+-`)

// Scripts plays the files NN-NAME.txt in the test's folder and in the other folders, in the order of
// their names. The first paragraph of a script has the fields of About, of which only the title is required:
//
//	Title: A follower knows what the leader has committed
//
//	cluster nodes=3
//	# Narration.
//	Alice: write n1 put seat Alice
//	settle
//	Alice hears ok or unknown
//
// A line that begins with "picture" is left to the program that draws the story. After the line
// "nobody may be hurt", a story that was saved in a sandbox fails wherever that would show a ✗.
func Scripts(t *testing.T, newPlayer func(*Story) Player, otherFolders ...string) {
	files := scriptsIn(append([]string{"."}, otherFolders...))
	if file := os.Getenv(storyrun.ScriptVariable); file != "" {
		files = []string{file}
	}
	if len(files) == 0 {
		t.Fatal("this folder has no script")
	}
	for i, file := range files {
		name := nameOf(file, files[i+1:])
		t.Run(name, func(t *testing.T) {
			about, body, err := storyrun.ReadScript(file)
			s := begin(t, storyrun.Run{Name: name, Script: file, About: about})
			if err == nil {
				err = s.play(body, newPlayer(s))
			}
			if err != nil {
				s.add(storyrun.Event{Kind: storyrun.Misread, Text: err.Error()})
			}
		})
	}
}

// scriptsIn returns the scripts in the folders, sorted by their names.
func scriptsIn(folders []string) (files []string) {
	for _, folder := range folders {
		found, _ := filepath.Glob(filepath.Join(folder, "[^.]*.[tT][xX][tT]")) // the pattern is valid
		files = append(files, found...)
	}
	slices.SortStableFunc(files, func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
	return files
}

// nameOf returns the name of a script's story. It keeps its number if a later script has the same name,
// so a story of ours never hides one that a reader has saved.
func nameOf(file string, later []string) string {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	short := number.ReplaceAllString(name, "")
	if slices.ContainsFunc(later, func(other string) bool { return nameOf(other, nil) == short }) {
		return name
	}
	return short
}

// Accept notes the verbs that a Player understands from now on, and those of them that a client may use.
// With those, a reader can take over in make trace-N.
func (s *Story) Accept(verbs, requests []string) {
	s.add(storyrun.Event{Kind: storyrun.Verbs, Text: strings.Join(verbs, " ")})
	s.add(storyrun.Event{Kind: storyrun.Requests, Text: strings.Join(requests, " ")})
}

func (s *Story) play(lines []storyrun.Event, p Player) error {
	for _, line := range lines {
		switch line.Kind {
		case storyrun.Narration:
			s.Say("%s", line.Text)
		case storyrun.Direction:
			s.direct(line)
		case storyrun.Right:
			s.Expect(line.Client, storyrun.Answers(line.Text)...)
		default:
			if err := s.makeMove(line.Text, p); err != nil {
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
			s.add(storyrun.Event{Kind: storyrun.Failure, Text: fmt.Sprintf("panic: %v\n%s", reason, stacktrace.Source())})
		}
	}()

	s.Move("%s", line)
	if line == storyrun.NobodyHurt {
		s.failsOnHarm.Store(true)
		return nil
	}
	client, move := storyrun.SplitRequest(line)
	err := p(client, wordsOf(move))
	if unsent, ok := errors.AsType[storyrun.Unsent](err); ok {
		s.add(storyrun.Event{Kind: storyrun.Answer, Client: client, Text: unsent.Error(), Unsent: true})
		err = nil
	}
	s.takePicture()
	if err == nil || errors.Is(err, ErrMisread) {
		return err
	}
	s.add(storyrun.Event{Kind: storyrun.Impossible, Text: err.Error()})
	return nil
}

var shellRequest = regexp.MustCompile(`^(put|get|delete)\s`)

// wordsOf splits a move. In a request that is written as in the shell, a quoted word keeps its spaces and its quotes.
func wordsOf(move string) []string {
	if shellRequest.MatchString(move) {
		return storyrun.Words(move)
	}
	return strings.Fields(move)
}
