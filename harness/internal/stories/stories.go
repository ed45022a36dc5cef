// Package stories answers: how does a program play a step's stories on the reader's working copy?
//
// It builds the step's test package stories, runs it, and reads the tales from its output.
package stories

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/tale"
)

// Program is the compiled stories of one step.
type Program struct {
	Path string
	Dir  string   // the stories' folder
	Env  []string // additions to its environment
}

// Build compiles the stories of a step, such as "05", to the file path. The flags are for go test.
func Build(ctx context.Context, root, step, path string, flags ...string) (Program, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return Program{}, err
	}
	dir := filepath.Join("steps", feature.Dir(step), "stories")
	cmd := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", path)
	cmd.Args = append(append(cmd.Args, flags...), "./"+dir)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return Program{}, fmt.Errorf("building the stories of step %s: %w\n%s", step, err, out)
	}
	return Program{Path: path, Dir: filepath.Join(root, dir)}, nil
}

// Play plays the story whose Test is given, or all if that is "". A story that crashes the program
// is the last one.
func (p Program) Play(ctx context.Context, test string) ([]tale.Tale, error) {
	cmd := exec.CommandContext(ctx, p.Path, "-test.timeout=30s")
	if test != "" {
		cmd.Args = append(cmd.Args, "-test.run=^"+strings.ReplaceAll(test, "/", "$/^")+"$")
	}
	cmd.Dir = p.Dir
	cmd.Env = append(append(cmd.Environ(), tale.EventsVariable+"=1"), p.Env...)
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	tales := tale.Read(string(out))
	if len(tales) == 0 {
		return nil, fmt.Errorf("no story was played (%v):\n%s", err, out)
	}
	for i, t := range tales {
		if !t.HasEnded() {
			tales[i].Events = withFailure(t.Events)
		}
	}
	return tales, nil
}

// withFailure turns the last words of a story that broke off into its failure.
func withFailure(events []tale.Event) []tale.Event {
	const maxLines = 8
	end := len(events)
	for end > 0 && events[end-1].Kind == tale.Print {
		end--
	}
	text := "The story breaks off."
	for _, e := range events[end:min(len(events), end+maxLines)] {
		text += "\n" + e.Text
	}
	return append(events[:end], tale.Event{Kind: tale.Failure, Text: text})
}
