package play

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/site/strip"
)

// shot is a frame with everything that the run has supplied.
type shot struct {
	Frame
	drawn   strip.Frame
	listing *listing // nil if the frame has no function
	at      int      // the index of its picture among the events
}

// span is the events from one index up to another, which is not included.
type span struct{ from, to int }

// shoot finds some of p's frames in the run. They must follow the event at index after.
func (r *recording) shoot(p Play, frames []Frame, after int) (shots []shot, err error) {
	for i, f := range frames {
		f.Hide, f.Server = slices.Concat(p.Hide, f.Hide), cmp.Or(f.Server, p.Server)
		s, err := r.shootOne(f, after, i == len(frames)-1)
		if err != nil {
			return nil, fmt.Errorf("the frame “%s”: %w", f.Headline, err)
		}
		shots, after = append(shots, s), s.at
	}
	return shots, nil
}

func (r *recording) shootOne(f Frame, after int, isLast bool) (s shot, err error) {
	s.Frame = f
	move, err := r.findMove(f.Move)
	if err != nil {
		return s, err
	}
	line := -1
	if f.Function != "" {
		if s.listing, line, err = r.list(f, move); err != nil {
			return s, err
		}
	}
	if s.at, err = r.findPicture(f, move, line); err != nil {
		return s, err
	}
	if s.at < after {
		return s, errors.New("its picture is taken before that of the previous frame")
	}
	if isLast {
		move.to = len(r.Events) // a story may object to an answer only at its end
	}
	s.drawn, err = r.draw(f, move, span{after, s.at})
	return s, err
}

// draw returns the state at the end of the events since the previous frame, with signs for what has happened in them.
func (r *recording) draw(f Frame, move, since span) (strip.Frame, error) {
	state := *r.Events[since.to].State
	d := strip.Frame{State: state, Caption: strings.ReplaceAll(f.Headline, "`", "")}
	d.Lanes = visible(slices.Concat(r.incidents(since), state.Lanes), f.Hide, func(l diagram.Lane) string { return l.Owner + ": " + l.Name })
	d.Requests = visible(r.requestsAt(since.to, move.to), f.Hide, func(q strip.Request) string { return q.Client + " asks: " + q.Text })

	arrived, err := r.arrivals(f.Arrived, since)
	d.Messages = append(arrived, visible(state.Messages, f.Hide, describeMessage)...)

	if since.from == 0 {
		since.from = move.from // earlier requests only set the scene
	}
	d.Calls = r.calls(d.Requests, f.Server, since)
	isServer := func(l diagram.Lane) bool { return l.Owner == f.Server }
	if f.Server != "" && !slices.ContainsFunc(d.Lanes, isServer) {
		return d, fmt.Errorf("its picture has no panel %q", f.Server)
	}
	return d, err
}

func describeMessage(m diagram.Message) string { return m.From + " to " + m.To + ": " + m.Text }

// visible returns the things whose description has none of the texts in hide. A lane is described as "n1: map",
// a message as "n1 to n2: heartbeat", and a request as "Bob asks: get seat".
func visible[T any](all []T, hide []string, describe func(T) string) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool {
		return slices.ContainsFunc(hide, func(text string) bool { return strings.Contains(describe(one), text) })
	})
}

var nth = regexp.MustCompile(`^(.*) #([1-9]\d?)$`)

// findMove returns the events of the move that a frame names.
func (r *recording) findMove(name string) (span, error) {
	beginning, number := name, 0
	if m := nth.FindStringSubmatch(name); m != nil {
		beginning = m[1]
		number, _ = strconv.Atoi(m[2]) // they are digits
	}
	var found []span
	for i, e := range r.Events {
		if e.Kind == storyrun.Move && strings.HasPrefix(e.Text, beginning) {
			found = append(found, r.moveAt(i))
		}
	}
	if number > len(found) || number == 0 && len(found) != 1 {
		return span{}, fmt.Errorf("%d moves begin with %q. Name one of these:\n%s", len(found), beginning, storyrun.Text(storyrun.Only(r.Events, storyrun.Move)))
	}
	return found[max(number-1, 0)], nil
}

// moveAt returns the events of the move that begins at that index.
func (r *recording) moveAt(index int) span {
	end := index + 1
	for end < len(r.Events) && r.Events[end].Kind != storyrun.Move {
		end++
	}
	return span{index, end}
}

// findLine returns the index of the event with which a frame's line begins to run.
func (r *recording) findLine(f Frame, move span, file string, number int) (int, error) {
	var runs []int
	site := -1 // a line may have several sites, and the first is the statement
	for i := move.from; i < move.to; i++ {
		e := r.Events[i]
		if e.Kind != storyrun.Line {
			continue
		}
		if s := r.program.Sites[e.Site]; s.File == file && s.Line == number && (site < 0 || site == e.Site) {
			runs, site = append(runs, i), e.Site
		}
	}

	i := cmp.Or(f.Time, 1) - 1
	if i < 0 || i >= len(runs) {
		return 0, fmt.Errorf("the line %q ran %d times during the move %q", f.Line, len(runs), r.Events[move.from].Text)
	}
	return runs[i], nil
}

// findPicture returns the index of a frame's picture. line is the index of its lit line, or -1.
func (r *recording) findPicture(f Frame, move span, line int) (int, error) {
	first := func(from int, fits func(storyrun.Event) bool) int {
		if i := slices.IndexFunc(r.Events[from:move.to], fits); i >= 0 {
			return from + i
		}
		return move.to
	}
	isPicture := func(e storyrun.Event) bool { return e.Kind == storyrun.Picture }

	var end int // the last picture before this index is the frame's
	switch when, text, _ := strings.Cut(f.when(), " "); {
	case when == "move":
		end = move.to
	case when == "shown":
		end = first(move.from, func(e storyrun.Event) bool { return e.Kind == storyrun.Detail && strings.Contains(e.Text, text) })
		if end == move.to {
			return 0, fmt.Errorf("its move does not show %q:\n%s", text, storyrun.Text(r.Events[move.from:move.to]))
		}
		end = first(end, isPicture) + 1
	case when == "before" && line >= 0:
		end = line
	case when == "after" && line >= 0:
		end = first(line, isPicture) + 1
		if end > move.to {
			return 0, errors.New("its move takes no picture after the line")
		}
	case when == "turn" && line >= 0:
		end = first(line, func(e storyrun.Event) bool { return e.Kind == storyrun.Turn })
	default:
		return 0, errors.New(`a picture is taken at "move" or "shown TEXT", or with a line at "before", "after" or "turn"`)
	}

	for i := min(end, move.to) - 1; i >= move.from; i-- {
		if isPicture(r.Events[i]) {
			return i, nil
		}
	}
	return 0, errors.New("the story takes no pictures: see story.Story.Paint")
}

func (f Frame) when() string {
	switch {
	case f.Picture != "":
		return f.Picture
	case f.Line == "":
		return "move"
	case f.Ask != "":
		return "before"
	}
	return "after"
}
