// Package storyrun holds the events of one run of a story, and puts them into words.
//
// A story's test writes each event to its standard output as it happens (see package story). So a
// crash or a hang leaves the beginning of the run, and a reader's prints keep their place in it.
package storyrun

import (
	"encoding/json"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/diagram"
)

// The environment of a story's test.
const (
	EventsVariable  = "ZEYRHO_STORY_EVENTS"  // if set, the test writes its events
	ScriptVariable  = "ZEYRHO_STORY_SCRIPT"  // a file to play instead of the step's own scripts
	ListVariable    = "ZEYRHO_STORY_LIST"    // if set, each story ends before its first move
	ChangedVariable = "ZEYRHO_STORY_CHANGED" // if set, the reader has changed the steps, so any rule may be missing

	PicturesVariable = "ZEYRHO_STORY_PICTURES" // if set, the events include pictures and directions
)

// AfterMoves is a value of PicturesVariable. A script then takes only one picture, after each move.
const AfterMoves = "moves"

// Run is one run of a story.
type Run struct {
	Name   string // such as lost-reply
	Test   string // such as TestLostReply, or TestScripts/fencing
	Script string // the name of its file; "" for a story in Go
	About  About
	Events []Event
}

// About says what a story teaches. Paths begin at the root of the repository.
type About struct {
	Title    string
	Rule     string // one sentence
	Function string // the function that keeps the rule, such as session.Table.Answer
	Read     string // the page and section that teach the rule
	Without  string // a file with the edit that removes the rule, in the form of a bug of the zoo
}

// Event is something that happened in a story.
type Event struct {
	Kind   Kind
	Text   string
	Client string `json:",omitempty"`
	Heard  string `json:",omitempty"`     // the answer that Right or Wrong judges
	Run    *Run   `json:"Tale,omitempty"` // only with Began

	State *diagram.State `json:",omitempty"` // only with Picture
	Site  int            `json:",omitempty"` // the place in the code, with Line and Value; see package probe
	Slot  int            `json:",omitempty"` // which of the site's values this is

	Unsent  bool `json:",omitempty"` // with Answer: the request reached no node; see type Unsent
	OfStory bool `json:",omitempty"` // with Failure: the story gave up, and the store neither crashed nor hung
	Stalled bool `json:",omitempty"` // with Failure: the move never ends
}

// Unsent is a player's error for a request that reaches no node, such as one for a node that is down. Its client hears the reason.
type Unsent struct{ Reason error }

func (u Unsent) Error() string { return "error: " + u.Reason.Error() }

// Kind says what an event's Text is.
type Kind string

// The kinds of event.
const (
	Began      Kind = "began"
	Narration  Kind = "narration"
	Move       Kind = "move"
	Detail     Kind = "detail"     // a message, or a change inside the store
	Answer     Kind = "answer"     // what Client heard
	Right      Kind = "right"      // what Client should have heard, and did
	Wrong      Kind = "wrong"      // what Client should have heard, and did not
	Impossible Kind = "impossible" // why a move could not be made; the story goes on
	Stopped    Kind = "stopped"    // why a node ended or did not start, although no move made it
	Misread    Kind = "misread"    // why a line of a script was refused; the story ends
	Failure    Kind = "failure"    // a panic, a hang, or a test that failed in another way
	Ended      Kind = "ended"

	Print Kind = "print" // a line that the step's code printed
	Turn  Kind = "turn"  // the node whose turn begins, or "" when it ends

	Verbs    Kind = "verbs"    // all that the script's next move may begin with, parted by spaces
	Requests Kind = "requests" // those of them that a client may use

	Picture   Kind = "picture"   // the store as it is now
	Direction Kind = "direction" // what follows the word "picture" in a script

	// Only a program that package probe has built writes these.
	Call  Kind = "call"  // a function and its place
	Line  Kind = "line"  // a line begins to run
	Value Kind = "value" // a value that the line has computed
)

// Needs begins the panic of a story that does not find what it needs in the store.
const Needs = "this story needs"

// Separator precedes each event, as in a JSON text sequence (RFC 7464).
const Separator = "\x1e"

// Write writes e in one piece.
func (e Event) Write(w io.Writer) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, Separator+string(text)+"\n")
	return err
}

// Read returns the runs in the output of a test. It ignores whatever stands between them.
func Read(output string) (runs []Run) {
	for line := range strings.Lines(output) {
		for _, e := range eventsIn(strings.TrimSuffix(line, "\n")) {
			last := len(runs) - 1
			switch {
			case e.Run != nil:
				runs = append(runs, *e.Run)
			case last >= 0 && !runs[last].HasEnded():
				runs[last].Events = append(runs[last].Events, e)
			}
		}
	}
	return runs
}

// Count returns how many events of one kind Event.Write has written to output. It is much quicker than Read.
func Count(output string, kind Kind) int {
	return strings.Count(output, Separator+`{"Kind":"`+string(kind)+`"`)
}

// eventsIn returns a print, an event, or both if the print lacks its newline.
func eventsIn(line string) []Event {
	var e Event
	printed, event, found := strings.CutLast(line, Separator)
	switch {
	case !found || json.Unmarshal([]byte(event), &e) != nil:
		return []Event{{Kind: Print, Text: line}}
	case printed != "":
		return []Event{{Kind: Print, Text: printed}, e}
	}
	return []Event{e}
}

// HasEnded reports whether the story's test came to its end.
func (t Run) HasEnded() bool { return len(t.Events) > 0 && t.Events[len(t.Events)-1].Kind == Ended }

// Failed reports whether the story ended in harm, or could not be read.
func (t Run) Failed() bool { return len(Only(t.Events, Wrong, Failure, Misread)) > 0 }

// Only returns the events of the given kinds.
func Only(events []Event, kinds ...Kind) []Event {
	return slices.DeleteFunc(slices.Clone(events), func(e Event) bool { return !slices.Contains(kinds, e.Kind) })
}

// Moves splits the events into moves. Each begins with the narration that leads up to it.
func (t Run) Moves() (moves [][]Event) {
	first := slices.IndexFunc(t.Events, func(e Event) bool { return e.Kind == Move })
	begin := 0
	for i, e := range t.Events {
		if e.Kind != Move || i == first {
			continue
		}
		end := i
		for t.Events[end-1].Kind == Narration {
			end--
		}
		moves = append(moves, t.Events[begin:end])
		begin = end
	}
	return append(moves, t.Events[begin:])
}
