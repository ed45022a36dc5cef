package play

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/lab/player/probe"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/zoo"
)

// recording is one run of a story, with its pictures and the lines that ran.
type recording struct {
	storyrun.Run
	root      string
	step      string
	program   *probe.Program
	functions map[string]zoo.Function // the probed functions, as they are in the working copy
}

// record plays p's story with some edits. The functions that the frames list are probed.
func (p Play) record(ctx context.Context, root string, frames []Frame, edits []zoo.Edit) (*recording, error) {
	dir, err := os.MkdirTemp("", "play")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	step, name, _ := strings.Cut(p.Story, " ")
	r := &recording{root: root, step: step, functions: map[string]zoo.Function{}}
	var probed []zoo.Function
	for _, f := range frames {
		if _, isKnown := r.functions[f.Function]; isKnown || f.Function == "" {
			continue
		}
		if r.functions[f.Function], err = zoo.Find(root, f.Function); err != nil {
			return nil, err
		}
		probed = append(probed, r.functions[f.Function])
	}
	if r.program, err = probe.Build(ctx, root, step, dir, probed, edits...); err != nil {
		return nil, err
	}

	r.Run, err = playOne(ctx, r.program, name)
	if err == nil && r.Failed() != (len(edits) > 0) {
		err = fmt.Errorf("the story must end well with its rule, and in harm without:\n%s", r.Tell())
	}
	return r, err
}

func playOne(ctx context.Context, program *probe.Program, name string) (storyrun.Run, error) {
	program.Env = []string{storyrun.ListVariable + "=1"}
	all, err := program.Play(ctx, "")
	if err != nil {
		return storyrun.Run{}, err
	}
	i := slices.IndexFunc(all, func(t storyrun.Run) bool { return t.Name == name })
	if i < 0 {
		return storyrun.Run{}, fmt.Errorf("%s has no story %s", program.Dir, name)
	}

	program.Env = []string{storyrun.PicturesVariable + "=1"}
	played, err := program.Play(ctx, all[i].Test)
	if err != nil {
		return storyrun.Run{}, err
	}
	if failures := storyrun.Only(played[0].Events, storyrun.Failure, storyrun.Misread); len(failures) > 0 {
		return storyrun.Run{}, fmt.Errorf("the story %s breaks off:\n%s", name, storyrun.Text(failures))
	}
	return played[0], nil
}
