package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/lab/player/core"
	"zeyrho/harness/lab/player/probe"
	"zeyrho/harness/lab/story/boxes"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/lab/termname"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/zoo"
)

// why plays the last move again. It shows the lines of the function called name or, if that is "",
// those of the functions that decide the move, and the names of the others.
func (s *session) why(ctx context.Context, name string) error {
	if s.isSandbox && s.own == 0 {
		return errors.New("why shows the code of your last move, so make one first")
	}
	last := s.shown[len(s.shown)-1]
	if at := slices.IndexFunc(last, func(e storyrun.Event) bool { return e.Stalled }); at >= 0 {
		return fmt.Errorf("that move never ends, so why cannot play it again; undo takes it back.\n%s", last[at].Text)
	}
	if err := s.findHeart(); err != nil {
		return err
	}
	groups := [][]string{{cmp.Or(name, s.story.About.Function)}}
	if name == "" && s.own > 0 { // the story's function may have nothing to do with a reader's move
		groups = s.deciders(last)
	}
	labels := slicesx.Map(groups, s.labelsOf)
	if name != "" && labels[0] == nil {
		return fmt.Errorf("unknown function %s; type why without a name to list the functions that ran", describe.QuotedExcerpt(name))
	}
	if err := s.heart.build(ctx, s.root, s.step, filepath.Join(s.scratch, "probed")); err != nil {
		return err
	}
	moves, err := s.probeMoves(ctx)
	if err != nil {
		return err
	}

	c := calls{out: s.out, program: s.heart.program, namesOthers: name == "" && !s.isSandbox, isBrief: s.isSandbox}
	if pictures := boxes.PicturesIn(slices.Concat(s.shown...)); len(pictures) > 0 {
		c.terms = termname.Of(pictures[len(pictures)-1].SharedTerms...)
	}
	move := moves[len(moves)-1]
	acted := actedIn(s.heart.program, move)
	hasActed := func(label string) bool { return slices.Contains(acted, label) }
	if len(labels) > 0 {
		c.wanted = labels[max(0, slices.IndexFunc(labels, func(group []string) bool { return slices.ContainsFunc(group, hasActed) }))]
	}
	c.show(s.withoutEcho(move))
	others := slices.DeleteFunc(acted, func(label string) bool { return slices.Contains(c.wanted, label) })
	switch {
	case !c.hasShownLines && name != "":
		fmt.Fprintf(s.out, "%s did not run in this move.\n", name)
	case s.isSandbox && name == "" && len(others) > 0:
		for i, label := range others {
			others[i], _, _ = strings.Cut(label, " ")
		}
		slices.Sort(others)
		s.say(strings.Join(plain.Wrap("Also ran: "+strings.Join(slices.Compact(others), ", ")+". To see one, type why and its name.", width-2), "\n"))
	case !c.hasShownLines && s.isSandbox:
		s.say("none of the step's main functions ran in this move")
	case !c.hasShownLines:
		fmt.Fprintln(s.out, "To see a function's code, type why NAME.")
	}
	if len(s.heart.missing) > 0 && name == "" {
		note := fmt.Sprintf("Not found: %s. If you have renamed it, type why and the new name, or change its row in %s.",
			strings.Join(s.heart.missing, ", "), core.File)
		fmt.Fprintln(s.out, strings.Join(plain.Wrap(note, width), "\n"))
	}
	return nil
}

// kindsOfMove names the functions that decide a move, by its verb. A move in which messages arrive may do many
// things, so a kind has several groups of functions, and why shows the first that has acted.
var kindsOfMove = []struct {
	steps, verbs string
	groups       [][]string
}{
	{"04", "put delete sync", [][]string{{"Engine.Commit"}, {"Queue.Enter"}}},
	{"04", "get", [][]string{{"Engine.Get"}}},
	{"04", "start", [][]string{{"Engine.replay"}}},
	{"05 06 07", "put delete write fill retry connect open", [][]string{{"Replication.propose"}}},
	{"05 06", "get read", [][]string{{"Replication.mayRead"}}},
	{"07", "get read", [][]string{{"Replication.mayRead", "Replication.ledAt"}}},
	{"05 06", "promote", [][]string{{"Replication.BecomeLeader"}}},
	{"07", "promote timeout", [][]string{{"Election.startPreVote"}, {"Raft.Tick", "Raft.becomeCandidate"}}},
	{"07", "elect", [][]string{{"Raft.HandleRequestVote"}, {"Election.answerPreVote"}, {"Election.startPreVote"}, {"Raft.becomeCandidate"}}},
	{"05 06 07", "deliver next stabilize settle wait pass resume", [][]string{
		{"Raft.HandleRequestVote"},
		{"Election.answerPreVote"},
		{"Election.checkQuorum"},
		{"Raft.countVote"},
		{"Election.countPreVote"},
		{"Catchup.install"},
		{"Catchup.verifyReceived"},
		{"Catchup.receiveOffer"},
		{"Catchup.save"},
		{"Replication.mayRead"},
		{"Replication.handleAppendEntries", "Replication.appendEntries"},
		{"Replication.handleAppendEntriesReply", "Replication.advanceCommitIndex"},
	}},
}

// deciders returns the groups of functions for a move of the reader's.
func (s *session) deciders(move []storyrun.Event) [][]string {
	for _, e := range storyrun.Only(move, storyrun.Move) {
		_, request := storyrun.SplitRequest(e.Text)
		verb, _, _ := strings.Cut(request, " ")
		for _, kind := range kindsOfMove {
			if strings.Contains(kind.steps, s.step) && slices.Contains(strings.Fields(kind.verbs), verb) {
				return kind.groups
			}
		}
	}
	return nil
}

// labelsOf returns the labels of the functions that the names stand for in this step.
func (s *session) labelsOf(names []string) (labels []string) {
	for _, name := range names {
		for _, f := range s.heart.lookUp(s.root, name) {
			labels = append(labels, probe.Label(s.root, f))
		}
	}
	return labels
}

// actedIn returns the labels of the functions that have done more in a move than find that they have nothing to do.
func actedIn(p *probe.Program, move []storyrun.Event) (labels []string) {
	for _, e := range storyrun.Only(move, storyrun.Line) {
		if site := p.Sites[e.Site]; !site.IsTest && !slices.Contains(labels, site.Function) {
			labels = append(labels, site.Function)
		}
	}
	return labels
}

func (s *session) findHeart() (err error) {
	if s.heart == nil {
		s.heart, err = findHeart(s.root, s.step)
	}
	return err
}

// functionNames returns the names of the heart's functions, or none if it cannot be found.
func (s *session) functionNames() []string {
	if s.findHeart() != nil {
		return nil
	}
	return slicesx.Map(s.heart.functions, func(f zoo.Function) string { return f.Decl.Name.Name })
}

// probeMoves returns the events of each move so far, with those of the probes.
func (s *session) probeMoves(ctx context.Context) ([][]storyrun.Event, error) {
	events := slices.Concat(s.shown...)
	program := s.heart.program.Program
	program.Dir, program.Env = s.program.Dir, slices.Concat(program.Env, s.program.Env)
	if len(storyrun.Only(events, storyrun.Failure)) == 0 {
		program.CPU = time.Minute // the moves are known to end, and probes slow them down a lot
	}

	runs, err := s.playMovesSoFar(ctx, program, "")
	if err != nil {
		return nil, err
	}
	moves, made := runs[0].Moves(), max(1, len(storyrun.Only(events, storyrun.Move)))
	if len(moves) < made {
		return nil, errors.New("with probes, the story ends before this move: if you have changed the code, start the trace again")
	}
	return moves[:made], nil
}
