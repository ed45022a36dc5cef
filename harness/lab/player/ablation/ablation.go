// Package ablation plays each story of a step with its rule and without it, and compares the endings.
package ablation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/zoo"
)

// Step is a step's stories, and a program in which any one of their rules can be removed.
type Step struct {
	Runs []storyrun.Run // as the working copy plays them

	planted player.Program
	bugs    map[string]string // the ID of each file that a story names
}

// Build plays the stories of a step, such as "05". Its programs go into dir.
func Build(ctx context.Context, root, step, dir string) (*Step, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	program, err := player.Build(ctx, root, step, filepath.Join(dir, step))
	if err != nil {
		return nil, err
	}
	s := &Step{bugs: map[string]string{}}
	if s.Runs, err = program.Play(ctx, ""); err != nil {
		return nil, err
	}

	var bugs []zoo.Bug
	for _, t := range s.Runs {
		file := t.About.Without
		if file == "" || s.bugs[file] != "" {
			continue
		}
		bug, err := zoo.Read(filepath.Join(root, file))
		if err != nil {
			return nil, fmt.Errorf("the story %s: %w", t.Name, err)
		}
		s.bugs[file] = bug.ID
		bugs = append(bugs, bug)
	}
	overlay, stale, err := zoo.Plant(root, filepath.Join(dir, step+"-sources"), bugs)
	if err := errors.Join(slices.AppendSeq([]error{err}, maps.Values(stale))...); err != nil {
		return nil, err
	}
	s.planted, err = player.Build(ctx, root, step, filepath.Join(dir, step+"-planted"), "-overlay="+overlay)
	return s, err
}

// Program returns the step's stories without the rule of t.
func (s *Step) Program(t storyrun.Run) player.Program {
	p := s.planted
	p.Env = []string{zoo.Variable + "=" + s.bugs[t.About.Without]}
	return p
}
