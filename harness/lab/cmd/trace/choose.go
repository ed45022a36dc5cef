package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/slicesx"
)

// choose plays the story that name stands for, and asks for one if name is "".
func (s *session) choose(ctx context.Context, name string) (ok bool, err error) {
	all, err := s.list(ctx, name)
	if err != nil {
		return false, inWords(err)
	}
	if name == "" {
		s.story, ok = s.askForStory(ctx, all)
	} else if s.story, ok = find(all, name); !ok {
		return false, fmt.Errorf("there is no story %s. %s", describe.QuotedExcerpt(name), s.menu(all))
	}
	if !ok || s.story.Test == "" { // a failure between the stories cannot be played alone
		return ok, ctx.Err()
	}

	ctx, stop := interruptible(ctx)
	defer stop()
	alone, err := s.program.WithBoxes().Play(ctx, s.story.Test)
	if err != nil {
		return false, inWords(err)
	}
	s.story = alone[0]
	if s.change.IsHunt && s.story.Failed() { // its rule and its function would give the answer away
		s.story.About.Rule, s.story.About.Function = "", ""
	}
	return true, nil
}

// list returns all the step's stories. Unless name stands for one, it plays them for the menu. Those
// after a crash or a hang are left unplayed, because each might hang too.
func (s *session) list(ctx context.Context, name string) ([]storyrun.Run, error) {
	ctx, stop := interruptible(ctx)
	defer stop()
	lister := s.program
	lister.Env = []string{storyrun.ListVariable + "=1"}
	listed, err := lister.Play(ctx, "")
	if _, isNamed := find(listed, name); isNamed || err != nil {
		return listed, err
	}

	all, err := s.program.Play(ctx, "")
	for _, t := range listed {
		if !slices.ContainsFunc(all, func(played storyrun.Run) bool { return played.Test == t.Test }) {
			t.Events = nil
			all = append(all, t)
		}
	}
	return all, err
}

func isUnplayed(t storyrun.Run) bool { return len(t.Events) == 0 }

func (s *session) menu(all []storyrun.Run) string {
	text := "The stories of step " + s.step + ":"
	for i, t := range all {
		mark := " "
		switch {
		case t.Failed():
			mark = "✗"
		case isUnplayed(t):
			mark = "?"
		}
		text += fmt.Sprintf("\n%s %2d  %-22s %s", mark, i+1, t.Name, describe.Excerpt(t.About.Title))
	}
	if slices.ContainsFunc(all, isUnplayed) {
		text += "\n? has not run yet, because an earlier story crashed or hung. You can choose it."
	}
	return text
}

func (s *session) askForStory(ctx context.Context, all []storyrun.Run) (storyrun.Run, bool) {
	s.names = slicesx.Map(all, func(t storyrun.Run) string { return t.Name })
	defer func() { s.names = nil }()

	fmt.Fprintf(s.out, "%s\n\n", s.menu(all))
	for {
		name, ok := s.ask(ctx, "Which one? [1] ")
		if !ok || leaves(name) {
			return storyrun.Run{}, false
		}
		if t, ok := find(all, cmp.Or(name, "1")); ok {
			return t, true
		}
		s.report(fmt.Errorf("type a story's name, a number from 1 to %d, or quit", len(all)))
	}
}

// find returns the story that a reader means by its number in the menu, its name, its file, its test or its title.
func find(all []storyrun.Run, name string) (storyrun.Run, bool) {
	if n, err := strconv.Atoi(name); err == nil && 1 <= n && n <= len(all) {
		return all[n-1], true
	}
	if loosely(name) == "" {
		return storyrun.Run{}, false
	}

	i := slices.IndexFunc(all, func(t storyrun.Run) bool { return t.Name == name })
	if i < 0 {
		i = slices.IndexFunc(all, func(t storyrun.Run) bool {
			spellings := []string{loosely(t.Name), loosely(t.Script), loosely(t.Test), loosely(t.About.Title)}
			return slices.Contains(spellings, loosely(name))
		})
	}
	if i < 0 {
		return storyrun.Run{}, false
	}
	return all[i], true
}

// loosely returns a name without its folder, its ".txt", its capitals and whatever parts its words.
func loosely(name string) string {
	_, name = filepath.Split(strings.ToLower(strings.TrimSpace(name)))
	return strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.TrimSuffix(name, ".txt"))
}
