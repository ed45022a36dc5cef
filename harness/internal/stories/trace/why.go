package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/internal/stories/counterparts"
	"zeyrho/harness/internal/stories/probe"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/text/describe"
	"zeyrho/harness/internal/text/plain"
)

// why plays the last move again. It shows the lines of the function called name or, if that is "",
// those of the move's main function, and the names of the others.
func (s *session) why(ctx context.Context, name string) error {
	if s.isSandbox && s.own == 0 {
		return errors.New("why shows the code of your last move, so make one first")
	}
	if err := s.findHeart(); err != nil {
		return err
	}
	subject := cmp.Or(name, s.story.About.Function)
	wanted := s.heart.lookUp(s.root, subject)
	if name != "" && len(wanted) == 0 {
		return fmt.Errorf("the heart's packages have no function %s; why alone names those that have run", describe.QuotedExcerpt(name))
	}
	if err := s.heart.build(ctx, s.root, s.step, filepath.Join(s.scratch, "probed")); err != nil {
		return err
	}
	moves, err := s.probeMoves(ctx)
	if err != nil {
		return err
	}

	c := calls{out: s.out, program: s.heart.program, namesOthers: name == "" && !s.isSandbox, isBrief: s.isSandbox}
	for _, f := range wanted {
		c.wanted = append(c.wanted, probe.Label(s.root, f))
	}
	if name == "" && s.own > 0 { // the story's function may have nothing to do with a reader's move
		c.wanted = []string{mainFunction(s.heart.program, moves)}
	}
	c.show(s.withoutEcho(moves[len(moves)-1]))
	switch {
	case !c.hasShownLines && name != "":
		fmt.Fprintf(s.out, "%s has not run in this move.\n", name)
	case !c.hasShownLines && s.isSandbox:
		s.say("none of the step's main functions has run in this move")
	case !c.hasShownLines:
		fmt.Fprintln(s.out, "For the lines of a function, type why and its name.")
	}
	if len(s.heart.missing) > 0 && name == "" {
		note := fmt.Sprintf("Not found: %s. If you have renamed it, type why and the new name, or change its row in %s.",
			strings.Join(s.heart.missing, ", "), counterparts.File)
		fmt.Fprintln(s.out, strings.Join(plain.Wrap(note, width), "\n"))
	}
	return nil
}

// deciders are the functions that a move is about whenever they run in it.
var deciders = []string{"requestVote", "save"}

// mainFunction returns the label of the function that sets the last move apart. Some lines run in every turn, so
// it looks for the line that had run least often before the move. The first such line has caused the others.
func mainFunction(p *probe.Program, moves [][]storyrun.Event) (label string) {
	earlier, least := map[int]int{}, math.MaxInt // runs, by site
	for n, move := range moves {
		for i, e := range move {
			if e.Kind != storyrun.Line {
				continue
			}
			line := p.RunAt(move[i:])
			name, _, _ := strings.Cut(line.Function, " ")
			switch {
			case n < len(moves)-1:
				earlier[line.Number]++
			case slices.Contains(deciders, name):
				return line.Function
			case earlier[line.Number] < least:
				label, least = line.Function, earlier[line.Number]
			}
		}
	}
	return label
}

func (s *session) findHeart() (err error) {
	if s.heart == nil {
		s.heart, err = findHeart(s.root, s.step)
	}
	return err
}

// functionNames returns the names of the heart's functions, or none if it cannot be found.
func (s *session) functionNames() (names []string) {
	if s.findHeart() != nil {
		return nil
	}
	for _, f := range s.heart.functions {
		names = append(names, f.Decl.Name.Name)
	}
	return names
}

// probeMoves returns the events of each move so far, with those of the probes.
func (s *session) probeMoves(ctx context.Context) ([][]storyrun.Event, error) {
	events := slices.Concat(s.shown...)
	program, test := s.heart.program.Program, s.story.Test
	program.Dir, program.Env = s.program.Dir, slices.Concat(program.Env, s.program.Env)
	if len(storyrun.Only(events, storyrun.Failure)) == 0 {
		program.CPU = time.Minute // the moves are known to end, and probes slow them down a lot
	}
	if s.story.Script != "" {
		var err error
		if program, test, err = s.withMovesSoFar(program, ""); err != nil {
			return nil, err
		}
	}

	runs, err := program.Play(ctx, test)
	if err != nil {
		return nil, err
	}
	moves, made := runs[0].Moves(), max(1, len(storyrun.Only(events, storyrun.Move)))
	if len(moves) < made {
		return nil, errors.New("with probes, the story ends before this move: if you have changed the code, start the trace again")
	}
	return moves[:made], nil
}
