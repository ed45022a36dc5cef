// Package sandbox tells what happens in a script.World in few and plain words, for make sandbox-N. It also
// says when a client has been hurt; see harm.go. A script asks for all this with the line "sandbox".
//
// A reader may have deleted any rule, so every sentence rests on what a node holds or has sent.
package sandbox

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/internal/stories/ledger"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/text/plain"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// width is the length of the longest line, without its margin.
const width = 78

// Narrator is the script.Audience of a sandbox. It passes its lines on to a story.
type Narrator struct {
	script.Audience

	// StepWords, if set, returns the words for a message of a later step than 05, or "" for the message's own.
	StepWords func(body any) string

	world  *script.World
	client string          // who makes the current move, or ""
	verb   string          // the verb of the current move
	said   map[string]bool // the messages that this move has shown

	nodes    map[node.ID]nodeState
	entered  map[string][]node.Epoch // the terms that nodes have entered, by their number
	lastLead node.Epoch              // the latest term that has had a leader

	ledger ledger.Ledger
	writes map[session.Identity]*write
}

// nodeState is a node as it was after its last turn.
type nodeState struct {
	process *script.Node
	term    node.Epoch
	leads   bool
	last    node.Position
}

// New returns a narrator for w, which tells story.
func New(w *script.World, story script.Audience) *Narrator {
	n := &Narrator{
		Audience: story, world: w,
		nodes: map[node.ID]nodeState{}, entered: map[string][]node.Epoch{}, writes: map[session.Identity]*write{},
	}
	n.ledger.Say = n.Show
	n.ledger.Hurt = func(format string, args ...any) { story.Show(storyrun.HarmMark+format, args...) }
	return n
}

// Of returns the narrator of w, or nil if w is not a sandbox.
func Of(w *script.World) *Narrator {
	n, _ := w.Audience.(*Narrator)
	return n
}

// Begin announces a move. client is "" unless a client makes it.
func (n *Narrator) Begin(client, verb string) {
	n.client, n.verb, n.said = client, verb, map[string]bool{}
	if verb == "cluster" {
		n.Audience.Show("new nodes take the place of the old")
	}
}

// Show implements script.Audience.
func (n *Narrator) Show(format string, args ...any) {
	switch text := fmt.Sprintf(format, args...); n.verb {
	case "cluster": // the picture shows the result
	case "status", "log", "help": // these are for a reader who wants the details
		n.Audience.Show("%s", text)
	default:
		n.Audience.Show("%s", strings.Join(plain.Wrap(n.Plain(text), width), "\n"))
	}
}

var positionOrTerm = regexp.MustCompile(`\b(\d+@)?\d+\.n\d+\b`)

// Plain writes 7@2.n3 as "entry 7 of term 2", and 2.n3 as "2".
func (n *Narrator) Plain(text string) string {
	return positionOrTerm.ReplaceAllStringFunc(text, func(found string) string {
		if at, err := node.ParsePosition(found); err == nil {
			return fmt.Sprintf("entry %d of term %s", at.Index, n.name(at.Epoch))
		}
		if at, err := node.ParsePosition("1@" + found); err == nil {
			return n.name(at.Epoch)
		}
		return found
	})
}

// name returns a term's number, or its full name if nodes have entered two terms of that number.
func (n *Narrator) name(term node.Epoch) string {
	if len(n.entered[numberOf(term)]) > 1 {
		return term.String()
	}
	return numberOf(term)
}

// noteTerm notes that a node is in a term. It explains a number that a second term comes to share.
func (n *Narrator) noteTerm(term node.Epoch) {
	number := numberOf(term)
	if slices.Contains(n.entered[number], term) {
		return
	}
	n.entered[number] = append(n.entered[number], term)
	if both := n.entered[number]; len(both) == 2 {
		n.Show("(Two terms have the number %s, so each shows its leader's name. %v counts as later than %v, "+
			"so a node may enter both, but only in that order.)", number, slices.Max(both), slices.Min(both))
	}
}

func numberOf(term node.Epoch) string {
	number, _, _ := strings.Cut(term.String(), ".")
	return number
}

// Changed says what a node has done in a turn, unless the picture shows it well enough.
func (n *Narrator) Changed(m *script.Member) {
	had, now := n.nodes[m.ID], nodeState{m.Node, m.Epoch, m.Leads, m.Log.Last()}
	n.nodes[m.ID] = now
	if had.process != now.process {
		had = nodeState{}
	}
	n.noteTerm(now.term)

	switch {
	case now.leads && (!had.leads || had.term != now.term):
		n.lastLead = max(n.lastLead, now.term)
		n.Show("%v leads in term %v", m.ID, now.term)
	case had.leads && !now.leads:
		n.Show("%v steps down", m.ID)
	}
	if had.last.Index >= m.Log.First() && !m.Log.Has(had.last) {
		n.Show("%v erases the end of its log", m.ID)
	}
}

// Sent shows a message, once in a move. It leaves out one for a node that is down, until that is lost, and
// the many that a cut link swallows while time passes.
func (n *Narrator) Sent(m node.Message, isLost bool) {
	line := fmt.Sprintf("%v → %v: %s", m.From, m.To, n.Describe(m))
	isNews := int(m.To) <= len(n.world.Members) && n.world.Members[m.To-1].Node != nil
	if isLost {
		line += " (lost)"
		isNews = n.verb != "wait" && n.verb != "elect"
	}
	if isNews && !n.said[line] {
		n.said[line] = true
		n.Show("%s", line)
	}
}

// Describe puts a message into words.
func (n *Narrator) Describe(m node.Message) string {
	switch body := m.Body.(type) {
	case replication.Append:
		return describeAppend(body)
	case replication.Ack:
		return describeAck(body, n.nodes[m.To].term)
	}
	if n.StepWords != nil {
		return cmp.Or(n.StepWords(m.Body), script.Message(m.Body))
	}
	return script.Message(m.Body)
}

func describeAppend(m replication.Append) string {
	first, last := m.Prev.Index+1, m.Prev.Index+uint64(len(m.Entries))
	switch len(m.Entries) {
	case 0:
		return fmt.Sprintf("heartbeat (term %v)", m.Epoch)
	case 1:
		return fmt.Sprintf("take entry %d (term %v)", first, m.Epoch)
	}
	return fmt.Sprintf("take entries %d to %d (term %v)", first, last, m.Epoch)
}

// describeAck describes an answer to a node that is in the given term.
func describeAck(m replication.Ack, term node.Epoch) string {
	switch {
	case m.Differs, m.Full:
		return script.Message(m)
	case m.OK && m.Epoch > term:
		return fmt.Sprintf("I have entry %d, and it is term %v now", m.At.Index, m.Epoch)
	case m.OK:
		return fmt.Sprintf("I have entry %d", m.At.Index)
	case m.Last.Index == 0:
		return "no, my log is empty"
	case m.At.Index == 0:
		return fmt.Sprintf("no, it is term %v now", m.Epoch)
	case m.At == m.Last:
		return fmt.Sprintf("no, there is a gap: my log ends with entry %d", m.At.Index)
	}
	return fmt.Sprintf("no, my log differs from yours: try after entry %d", m.At.Index)
}
