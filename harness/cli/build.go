package cli

import (
	"context"
	"fmt"
	"slices"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/matrix"
	"zeyrho/harness/rig"
	"zeyrho/harness/zoo"
)

// target is a bug and a cell that must catch it.
type target struct {
	zoo.Bug
	zoo.Cell
}

// chosen returns the targets that the flags select.
func chosen(steps, name string) (targets []target, err error) {
	columns, err := parseSteps(steps)
	if err != nil {
		return nil, err
	}
	bugs, err := exercise.Bugs(".")
	if err != nil {
		return nil, err
	}
	for _, b := range bugs {
		for _, c := range b.Cells {
			if slices.Contains(columns, c.Column) && (name == "" || b.Called(name)) {
				targets = append(targets, target{b, c})
			}
		}
	}
	if len(targets) == 0 {
		return nil, fmt.Errorf("these steps have no planted bug %q; harness/zoo/README.md lists them", name)
	}
	return targets, nil
}

// findBug returns a bug and the first cell that catches it.
func findBug(name string) (target, error) {
	targets, err := chosen("", name)
	if err != nil {
		return target{}, err
	}
	return targets[0], nil
}

// openZoo builds the programs with all bugs in them. A bug stays dormant until it is
// planted. Bugs that no longer fit the sources, or no longer compile, are returned in stale.
func openZoo(ctx context.Context, o matrix.Options) (runner *matrix.Runner, stale map[string]error, err error) {
	bugs, err := exercise.Bugs(".")
	if err != nil {
		return nil, nil, err
	}
	o.Size = max(o.Size, rig.Thorough)
	stale, err = zoo.Build(bugs, func(overlay func(root, dir string) (string, error)) (err error) {
		o.Overlay = overlay
		runner, err = matrix.NewRunner(ctx, o)
		return err
	})
	return runner, stale, err
}

// planted returns a runner with a bug in its programs.
func planted(runner *matrix.Runner, bug string) *matrix.Runner {
	return runner.With(zoo.Variable + "=" + bug)
}

// openRunner builds the programs, with a bug in them if one is named. The caller must close the runner.
func openRunner(ctx context.Context, bug string, o matrix.Options) (*matrix.Runner, error) {
	if bug == "" {
		return matrix.NewRunner(ctx, o)
	}
	found, err := findBug(bug)
	if err != nil {
		return nil, err
	}
	all, stale, err := openZoo(ctx, o)
	switch {
	case err != nil:
		return nil, err
	case stale[found.ID] != nil:
		all.Close()
		return nil, stale[found.ID]
	}
	return planted(all, found.ID), nil
}
