package storyrun

import "slices"

// NoAnswer is what a client has heard while it waits.
const NoAnswer = "no answer"

// Outcome is what a run of a story proves.
type Outcome int

// The outcomes. Only Harm proves that the store is wrong.
const (
	Well       Outcome = iota
	Harm               // a client heard a wrong answer, or the store crashed or hung
	Waiting            // a client had no answer when the story expected one; a slower store may be right
	Unplayable         // the store did not do what a move takes for granted, or the story broke off
	Unreadable         // a line of the script was refused
)

// Outcome judges a run by the first thing that went wrong, which is Events[at]. What the story expects after that
// rests on moves that have not happened. A crash or a hang is harm wherever it comes.
func (t Run) Outcome() (o Outcome, at int) {
	if !t.Failed() {
		return Well, 0
	}
	if at := slices.IndexFunc(t.Events, func(e Event) bool { return e.Kind == Failure && !e.OfStory }); at >= 0 {
		return Harm, at
	}
	if at := slices.IndexFunc(t.Events, func(e Event) bool { return e.Kind == Misread }); at >= 0 {
		return Unreadable, at
	}
	hasStopped := false // if a node has, the store is to blame for what cannot happen
	for i, e := range t.Events {
		switch {
		case e.Kind == Stopped:
			hasStopped = true
		case e.Kind == Failure, e.Kind == Impossible && !hasStopped:
			return Unplayable, i
		case e.Kind == Wrong && e.Heard == NoAnswer && !hasStopped:
			return Waiting, i
		case e.Kind == Wrong:
			return Harm, i
		}
	}
	return Well, 0
}
