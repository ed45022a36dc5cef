package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/cmdline"
)

// maxLine is the length of the longest move that a reader may type, in bytes.
const maxLine = 4096

var (
	onlyLooks = regexp.MustCompile(`^(help|status|net|log|table|files)( |$)`)
	storyName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)
)

// impossibleError refuses a move that is well formed, but cannot be made now.
type impossibleError string

func (e impossibleError) Error() string { return string(e) }

// deliverOldest is what Enter does after the story. A pipe need not count its Enters, so it is no
// error if nothing is left to deliver.
func (s *session) deliverOldest(ctx context.Context) error {
	err := s.takeOver(ctx, "next")
	if errors.As(err, new(impossibleError)) && !s.in.Interactive() {
		return nil
	}
	return err
}

// takeOver makes a move of the reader's. One that is refused, or only looks, is not kept.
func (s *session) takeOver(ctx context.Context, line string) error {
	if len(line) > maxLine {
		return fmt.Errorf("a move has at most %d bytes", maxLine)
	}
	if verb, _, _ := strings.Cut(line, " "); slices.Contains(s.verbs(storyrun.Requests), verb) {
		line = "Carol: " + line
	}
	events, err := s.replayWith(ctx, s.withSetUp(line))
	if err != nil {
		return err
	}

	if bad := storyrun.Only(events, storyrun.Misread); len(bad) > 0 {
		return errors.New(bad[0].Text)
	}
	if bad := storyrun.Only(events, storyrun.Impossible); len(bad) > 0 && len(storyrun.Only(events, storyrun.Turn)) == 0 {
		return impossibleError(bad[0].Text)
	}
	if len(storyrun.Only(events, storyrun.Move, storyrun.Right, storyrun.Wrong)) == 0 || onlyLooks.MatchString(line) {
		show(s.out, s.withoutEcho(events))
		return nil
	}

	if s.isSandbox && s.own == maxMoves {
		return fmt.Errorf("a sandbox keeps at most %d moves: type undo, or reset to start again", maxMoves)
	}

	isFirst := s.storyGoesOn()
	s.keep(events)
	s.own++
	if isFirst {
		fmt.Fprintln(s.out, "You have taken over. Enter now delivers the oldest message; undo goes back.")
	}
	return nil
}

// replayWith plays the moves so far and then line, and returns the events of that line.
func (s *session) replayWith(ctx context.Context, line string) ([]storyrun.Event, error) {
	const mark = "The new line follows."
	runs, err := s.playMovesSoFar(ctx, s.program.WithBoxes(), "# "+mark+"\n\n"+line+"\n")
	if err != nil {
		return nil, err
	}
	events := runs[0].Events
	at := slices.Index(events, storyrun.Event{Kind: storyrun.Narration, Text: mark})
	if at < 0 {
		return nil, errors.New("an earlier move has ended the story: undo it first")
	}
	return events[at+1:], nil
}

// playMovesSoFar has p play the moves so far, and then more lines. A story in Go is played whole.
func (s *session) playMovesSoFar(ctx context.Context, p player.Program, more string) ([]storyrun.Run, error) {
	if s.story.Script == "" {
		return p.Play(ctx, s.story.Test)
	}
	script := "Title: A trace\n\n"
	for _, e := range storyrun.Only(slices.Concat(s.shown...), storyrun.Move) {
		script += e.Text + "\n"
	}
	file := filepath.Join(s.scratch, "trace.txt")
	if err := os.WriteFile(file, []byte(script+more), 0o644); err != nil {
		return nil, err
	}
	p.Env = append(slices.Clip(p.Env), storyrun.ScriptVariable+"="+file)
	test, _, _ := strings.Cut(s.story.Test, "/")
	return p.Play(ctx, test)
}

// save writes the moves so far as one more story of the step.
func (s *session) save(name string) error {
	if !storyName.MatchString(name) {
		return errors.New("give it a short name of lowercase letters, digits and hyphens, as in: save my-split")
	}
	if taken, _ := fs.Glob(os.DirFS(s.program.Dir), "[0-9][0-9]-"+name+".txt"); len(taken) > 0 {
		return fmt.Errorf("the story %s already exists: choose another name", taken[0])
	}
	events := slices.Concat(s.shown...)
	hasHarm := slices.ContainsFunc(events, isHarm)
	if !hasHarm && len(storyrun.Only(events, storyrun.Answer)) == 0 {
		return errors.New("no client has heard anything, so the test would check nothing: first let one get an answer")
	}

	script, verdict := "Title: "+name+"\n\n", "It expects the answers that you saw."
	if s.isSandbox {
		script += storyrun.NobodyHurt + "\n"
	}
	if hasHarm { // right code would give other answers
		events = slices.DeleteFunc(events, func(e storyrun.Event) bool { return e.Kind == storyrun.Answer })
		verdict = "It is a test that fails at the ✗, until you fix the bug or delete the story."
	}
	for _, move := range (storyrun.Run{Events: events}).Moves() {
		script += scriptOf(move)
	}
	file := filepath.Join(s.program.Dir, "99-"+name+".txt")
	if err := os.WriteFile(file, []byte(script), 0o644); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "Saved as %s.\n%s\nTo run it:\n  go test ./%s -v -run Scripts/%s\n", cmdline.Near(file), verdict, cmdline.Near(s.program.Dir), name)
	fmt.Fprintln(s.out, "Commit it or delete it before you begin an exercise.")
	return nil
}

// scriptOf returns a move's lines. Unless the move says what a client must hear, that is what the
// client has heard.
func scriptOf(move []storyrun.Event) (script string) {
	judged := storyrun.Only(move, storyrun.Right, storyrun.Wrong)
	for _, e := range storyrun.Only(move, storyrun.Narration, storyrun.Move, storyrun.Answer, storyrun.Right, storyrun.Wrong) {
		isJudged := slices.ContainsFunc(judged, func(j storyrun.Event) bool { return j.Client == e.Client })
		if e.Kind != storyrun.Answer || !isJudged {
			script += scriptLine(e) + "\n"
		}
	}
	return script
}

func scriptLine(e storyrun.Event) string {
	switch e.Kind {
	case storyrun.Narration:
		return "# " + e.Text
	case storyrun.Answer:
		return e.Client + " hears " + storyrun.Gist(e.Text)
	case storyrun.Right, storyrun.Wrong:
		return e.Client + " hears " + e.Text
	}
	return e.Text
}
