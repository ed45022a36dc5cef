package main

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"zeyrho/harness/lab/player/ablation"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/site/play"
)

// storyForm is the argument of a story directive.
var storyForm = regexp.MustCompile(`^(\d\d) (\S+)(?: (\d+)(?:\.\.(\d+))?)?( without)?$`)

// story returns what a story directive names.
func (c *checker) story(ctx context.Context, arg string) ([]string, error) {
	if words := strings.Fields(arg); len(words) == 3 && words[2] == "edit" {
		t, err := c.play(ctx, words[0], words[1], false)
		if err != nil {
			return nil, err
		}
		return play.Removal(c.root, t.About)
	}
	m := storyForm.FindStringSubmatch(arg)
	if m == nil {
		return nil, fmt.Errorf("%q: want STEP NAME [FIRST..LAST] [without], as in 05 fencing 4..6", arg)
	}
	isWhole, hasRule := m[3] == "", m[5] == ""
	t, err := c.play(ctx, m[1], m[2], hasRule)
	if err != nil {
		return nil, err
	}
	if isWhole && !hasRule {
		return outputLines([]byte(t.Tell())), nil
	}

	moves := t.Moves()
	if !isWhole {
		first, _ := strconv.Atoi(m[3]) // they are digits
		last, _ := strconv.Atoi(cmp.Or(m[4], m[3]))
		if first < 1 || first > last || last > len(moves) {
			return nil, fmt.Errorf("%q: the story has the moves 1..%d", arg, len(moves))
		}
		moves = moves[first-1 : last]
	}
	kinds := []storyrun.Kind{storyrun.Move, storyrun.Answer, storyrun.Wrong, storyrun.Impossible, storyrun.Failure}
	if hasRule {
		kinds = append(kinds, storyrun.Detail)
	}
	return outputLines([]byte(storyrun.Text(storyrun.Only(slices.Concat(moves...), kinds...)))), nil
}

// play plays a story. It must end well with its rule, and in harm without.
func (c *checker) play(ctx context.Context, number, name string, hasRule bool) (t storyrun.Run, err error) {
	if c.stories[number] == nil {
		c.stories[number] = sync.OnceValues(func() (*ablation.Step, error) { return ablation.Build(ctx, c.root, number, c.bin) })
	}
	step, err := c.stories[number]()
	if err != nil {
		return t, err
	}

	var names []string
	for _, t := range step.Runs {
		names = append(names, t.Name)
	}
	i := slices.Index(names, name)
	if i < 0 {
		return t, fmt.Errorf("step %s has no story %s, only %s", number, name, strings.Join(names, ", "))
	}
	t = step.Runs[i]
	if !hasRule {
		t, err = step.Play(ctx, t)
	}
	if err == nil && t.Failed() == hasRule {
		err = fmt.Errorf("the story must end well with its rule, and in harm without:\n%s", t.Tell())
	}
	return t, err
}
