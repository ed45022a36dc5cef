// Package diagram describes what a picture shows of a store at one moment: the nodes' logs, other
// state as rows of boxes, and the messages under way. Package strip draws it.
package diagram

import "strings"

// State is a store at one moment.
type State struct {
	Logs     []Log     `json:",omitempty"`
	Lanes    []Lane    `json:",omitempty"`
	Messages []Message `json:",omitempty"`

	SharedTerms []string `json:",omitempty"` // the terms that show their leader; see package termname
}

// Log is a node and its log.
type Log struct {
	Name      string
	Role      string  // Leader, Down, another short word, or empty
	Term      int     // 0 in a store that has no terms
	Compacted int     // the entries up to this index have been replaced by a snapshot
	Entries   []Entry // all that follow those
	Unsynced  int     // how many of the last entries are not yet synced
	Commit    int     // the highest index that this node knows to be committed
	CutOff    bool    // if set, a line separates it from the others
	CutFrom   string  // the one node that it cannot reach, if any

	TermName  string   `json:",omitempty"` // the term with its leader, such as 2.n3
	Unreached []string `json:",omitempty"` // all the nodes that it cannot reach
}

// The roles that have a sign.
const (
	Leader = "leader"
	Down   = "down"
)

// Last returns the index at which the log ends.
func (l Log) Last() int { return l.Compacted + len(l.Entries) }

// Entry is an entry of a log.
type Entry struct {
	Index    int
	Term     int // 0 in a store that has no terms
	Content  string
	TermName string `json:",omitempty"` // as in Log
}

// Lane is a named row of boxes, such as a queue or a map.
type Lane struct {
	Owner string // the node or process that has it, which heads its lanes; may be empty
	Name  string
	Boxes []Box
}

// Box is one thing in a lane.
type Box struct {
	Text  string
	Note  string // a second line, which says in words what the style means
	Style Style
	Hue   int // 1 to 5, for things that belong together; 0 is grey
}

// Style is how a box is drawn.
type Style string

// The styles of a box. Without one, it is solid.
const (
	Pending Style = "pending" // dashed: it waits, or is not yet safe
	Held    Style = "held"    // a thick border: locked or frozen
	Gone    Style = "gone"    // struck out
	Divider Style = "divider" // no box, but a labelled line between its neighbours
)

// Message is a message that has not yet been handled.
type Message struct {
	From, To string // the name of a log, or the owner of a lane
	Text     string
	Fate     string // such as "lost"; empty if it is under way
}

// IsFiller reports whether the verb "fill" writes such a key and value. A picture calls them "other".
func IsFiller(key string, value []byte) bool {
	return len(key) > 1 && strings.TrimRight(key, "0123456789") == "k" && strings.Trim(string(value), "x") == ""
}
