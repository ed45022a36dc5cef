// Package sandbox describes what happens in a script.World in short, plain sentences, for make sandbox-N.
// It also says when a client has been hurt; see harm.go. A script asks for all this with the line "sandbox".
//
// A reader may have deleted any rule, so every sentence is derived from a node's state or its messages.
package sandbox

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"zeyrho/harness/lab/sandbox/ledger"
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/util/plain"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// width is the length of the longest line, without its margin.
const width = 78

// Story is where a narrator's lines go.
type Story interface {
	script.Audience
	Heard(client string) string
}

// Narrator is the script.Audience of a sandbox, once it follows a world.
type Narrator struct {
	Story
	StepWords func(body any) string // describes a later step's message, or returns ""

	world  *script.World
	client string          // who makes the current move, or ""
	verb   string          // the verb of the current move
	said   map[string]bool // the messages that this move has shown

	terms    map[node.ID]node.Term // each node's term after its last turn
	clusters map[node.ID]string    // the same for the ID of its cluster
	lastLead node.Term             // the latest term that has had a leader

	logs      map[node.ID]diagram.Log           // each node's log, as it was last drawn
	positions map[node.ID][]node.Position       // the same from entry 1 on, even if a snapshot has replaced that
	pictured  map[node.ID][]node.Position       // positions, when this move began
	commands  map[node.Position]machine.Request // the writes that any log has held
	results   map[place]kv.Status               // what a node has answered for an entry

	ledger *ledger.Ledger
	asked  map[string]*script.Node // by client, the process that has her latest request
	writes map[session.Identity]*ledger.Request
}

// place is an entry of one node's log.
type place struct {
	node.ID
	node.Position
}

// Follow makes n describe w from now on, and send its lines to story. It forgets any earlier world.
func (n *Narrator) Follow(w *script.World, story Story) {
	*n = Narrator{
		Story: story, world: w, terms: map[node.ID]node.Term{}, clusters: map[node.ID]string{},
		logs: map[node.ID]diagram.Log{}, positions: map[node.ID][]node.Position{}, commands: map[node.Position]machine.Request{},
		ledger: ledger.New(n.hurt, story.Show), asked: map[string]*script.Node{}, writes: map[session.Identity]*ledger.Request{},
		results: map[place]kv.Status{}, StepWords: func(any) string { return "" },
	}
	w.Audience = n
}

// Is reports whether w is a sandbox.
func Is(w *script.World) bool {
	_, is := w.Audience.(*Narrator)
	return is
}

// Begin announces a move. client is "" unless a client makes it.
func (n *Narrator) Begin(client, verb string) {
	n.client, n.verb, n.said = client, verb, map[string]bool{}
	n.pictured = maps.Clone(n.positions)
	delete(n.asked, client) // only her latest request is followed
}

// Show implements script.Audience.
func (n *Narrator) Show(format string, args ...any) {
	switch n.verb {
	case "cluster": // the picture shows the result
	case "status", "log", "help": // these are for a reader who wants the details
		n.Story.Show("%s", n.world.Plain(format, args...))
	default:
		text := n.world.Terms.Spell(fmt.Sprintf(format, args...))
		n.Story.Show("%s", strings.Join(plain.Wrap(text, width), "\n"))
	}
}

// Changed says what a node has done in a turn, unless the picture shows it well enough. led and last are from before the turn.
func (n *Narrator) Changed(m *script.Member, led bool, last node.Position) {
	switch {
	case m.Leads && (!led || n.terms[m.ID] != m.Term):
		n.lastLead = max(n.lastLead, m.Term)
		n.Show("%v becomes leader in term %v", m.ID, m.Term)
	case led && !m.Leads:
		n.Show("%v steps down", m.ID)
	}
	n.terms[m.ID], n.clusters[m.ID] = m.Term, m.Log.ClusterID
	if last.Index >= m.Log.First() && !m.Log.Has(last) {
		n.sayErased(m)
	}
	if last != m.Log.Last() {
		n.Paint(new(diagram.State)) // so that n.logs has what a later turn of this move may erase
	}
}

// Sent shows a message, once in a move. It leaves out the many that go to a node that is down, or that a cut link
// swallows while time passes. But a reply always shows, because it says that a dead node's message has arrived.
func (n *Narrator) Sent(m node.Message, isLost bool) {
	line := fmt.Sprintf("%v → %v: %s", m.From, m.To, n.Describe(m))
	_, isReply := m.Body.(replication.AppendEntriesReply)
	isNews := isReply || int(m.To) <= len(n.world.Members) && n.world.Members[m.To-1].Node != nil
	if isLost {
		line += " (lost)"
		isNews = n.verb != "wait" && n.verb != "elect"
	}
	if !isNews || n.said[line] {
		return
	}
	n.said[line] = true
	n.Show("%s", line)
}

// Describe puts a message into words.
func (n *Narrator) Describe(m node.Message) string {
	switch body := m.Body.(type) {
	case replication.AppendEntries:
		return describeAppend(body)
	case replication.AppendEntriesReply:
		return describeAck(m, n.terms[m.To], n.clusters[m.To])
	}
	return cmp.Or(n.StepWords(m.Body), script.Message(m.Body))
}

func describeAppend(m replication.AppendEntries) string {
	first, last := m.Prev.Index+1, m.Prev.Index+uint64(len(m.Entries))
	switch len(m.Entries) {
	case 0:
		return fmt.Sprintf("heartbeat (I am leader in term %v)", m.Term)
	case 1:
		return fmt.Sprintf("append entry %d (I am leader in term %v)", first, m.Term)
	}
	return fmt.Sprintf("append entries %d to %d (I am leader in term %v)", first, last, m.Term)
}

// describeAck describes an answer to a node that is in the given term and cluster.
func describeAck(whole node.Message, term node.Term, cluster string) string {
	m := whole.Body.(replication.AppendEntriesReply)
	h, _ := whole.Header.(guard.ReplyHeader)
	switch {
	case h.Differs, h.Full:
		return script.WithHeader(whole)
	case m.Success && m.Term > term:
		return fmt.Sprintf("I have entry %d, and I am in term %v now", m.At.Index, m.Term)
	case m.Success:
		return fmt.Sprintf("I have entry %d", m.At.Index)
	case h.Last.Index == 0:
		return "no, my log is empty"
	case h.ClusterID != cluster:
		return "no, my log belongs to another cluster"
	case m.At.Index == 0:
		return fmt.Sprintf("no, I am already in term %v", m.Term)
	case m.At == h.Last:
		return fmt.Sprintf("no, there is a gap: my log ends with entry %d", m.At.Index)
	}
	return fmt.Sprintf("no, my log differs from yours: try after entry %d", m.At.Index)
}
