// Package history records a run as its clients saw it, and reads and writes such records.
//
// A history is a list of operations, each with the instant at which a client
// asked and the instant at which it was answered, and a list of events (faults,
// restarts, phases). Checkers judge it; nothing else about a store is trusted.
// On disk it is JSON lines: a header, then operations and events in the order
// in which they were recorded.
package history

// Kind is what an operation asked for.
type Kind string

// The kinds of operation.
const (
	Get    Kind = "get"
	Put    Kind = "put"
	Delete Kind = "delete"
	Scan   Kind = "scan"
	Txn    Kind = "txn" // a transaction, from its first read to the answer to its commit
)

// Outcome is how an operation ended, as far as its client can tell.
type Outcome string

// The three outcomes. Only a definite refusal is Fail. An operation that may have happened is
// Unknown, and so is one that has no answer at all.
const (
	OK      Outcome = "ok"
	Fail    Outcome = "fail"
	Unknown Outcome = "unknown"
)

// Status is what an OK write or read says: see kv.Status.
type Status string

// The statuses of operations that are OK.
const (
	Done     Status = "done"     // a write took effect, a read found its key, or a scan returned
	Conflict Status = "conflict" // a condition did not hold
	Absent   Status = "absent"   // nothing to read, nothing to delete
)

// Item is a key that a scan returned, or that a transaction read or wrote.
type Item struct {
	Key     string `json:"key"`
	Value   string `json:"value"`
	Version uint64 `json:"version"`           // 0 if absent, or written by the transaction itself
	Deleted bool   `json:"deleted,omitempty"` // a transaction deletes the key
}

// Place is a position in the store's history. It includes the epoch, because that history can fork
// when a leader is replaced by a node that lacked part of it.
type Place struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"epoch"` // later epochs are greater
}

// Op is one operation of one client.
type Op struct {
	ID     int     `json:"id"`     // the order in which operations were called, from 0
	Client int     `json:"client"` // never two operations at a time; a new number after Unknown
	Phase  string  `json:"phase"`  // the run's phase: warm-up, faults, liveness, quiet
	Kind   Kind    `json:"kind"`
	Key    string  `json:"key"`             // the key, or a scan's prefix
	Value  string  `json:"value,omitempty"` // what a put writes; what a get returned
	If     *uint64 `json:"if,omitempty"`    // the version that a write requires; 0 is "absent"
	After  string  `json:"after,omitempty"` // a scan returns only keys greater than this
	Limit  int     `json:"limit,omitempty"` // the most items a scan may return; 0 means the store's own limit
	Level  string  `json:"level,omitempty"` // how fresh a read must be ("" is the freshest); for a transaction, "snapshot", or "" for serializable
	Call   int64   `json:"call"`            // nanoseconds since the run began
	Return int64   `json:"return"`          // likewise; meaningless when Unknown
	Node   string  `json:"node,omitempty"`  // who served it, if that is known

	Outcome Outcome `json:"outcome"`
	Status  Status  `json:"status,omitempty"`  // when OK
	Version uint64  `json:"version,omitempty"` // when OK: as in kv.Result and kv.Item
	Items   []Item  `json:"items,omitempty"`   // a scan's items, when OK; a transaction's reads, whatever its outcome
	Writes  []Item  `json:"writes,omitempty"`  // what a transaction wrote, or would have; each key once
	More    bool    `json:"more,omitempty"`    // more keys follow the page of an OK scan
	Error   string  `json:"error,omitempty"`   // when not OK: what the client was told

	// Conditions holds the version that a transaction requires of each of some keys; 0 is "absent".
	Conditions []Item `json:"conditions,omitempty"`
	// AcrossGroups marks a transaction of two-phase commit. Each group numbers its own writes, so it has no Version.
	AcrossGroups bool `json:"acrossGroups,omitempty"`

	// At is the end of the history that a read shows, or a write's place in it. It is set only when
	// the outcome is OK and the client was told.
	At Place `json:"at,omitzero"`
}

// The kinds of event that say how a run went.
const (
	Phase  = "phase"  // the phase that Text names begins
	Fault  = "fault"  // the harness broke something on purpose
	Start  = "start"  // Node was started
	Exit   = "exit"   // Node ended
	Leads  = "leads"  // Node became the leader
	Note   = "note"   // a remark for whoever reads the narrative
	Sample = "sample" // Value is a measurement, and Text its name
)

// The kinds of event that carry a verdict.
const (
	Seen    = "seen"    // a promise was kept; Node is the name of its checker
	Broken  = "broken"  // a promise was broken; Node is the name of its checker
	Crash   = "crash"   // a program ended by itself
	Overdue = "overdue" // a reader's own store took too long
	Trouble = "trouble" // the harness could not do its work, so the run proves nothing
)

// The kinds of event that say what goes on inside a cluster. They come by the thousand and exist
// for the diagrams; most checkers do without them.
const (
	// Message is a message from Node to To. It was sent at At and arrived at Until, or never if
	// Until is 0. Text gives its content, beginning with a word for its kind: "append 12..14 after
	// 11@1.n1, commit 10". A duplicated message is two events.
	Message = "message"
	// Position records how far Node has got as of At, and in which role and epoch. Text may be empty.
	Position = "position"
	// Print is a line that Node, a reader's own program, has printed.
	Print = "print"
	// Unseen is the role of a node that is no longer being watched.
	Unseen = "unknown"
)

// HeldUp is the kind of event that says the harness, or a program it started, did not get a
// processor for Value seconds. A laptop that is busy, or was closed, breaks no promise.
const HeldUp = "held up"

// Event is something that the harness did or saw, apart from the operations.
type Event struct {
	At   int64  `json:"at"`   // nanoseconds since the run began
	Kind string `json:"kind"` // Phase, Fault, Seen, Message, …
	Node string `json:"node,omitempty"`
	// To is the other node of a message, or of a fault on the link from Node to To. A fault that
	// cuts both directions is two events.
	To string `json:"to,omitempty"`
	// Until is when a lasting fault ended, or when a message arrived.
	Until int64 `json:"until,omitempty"`
	// Text begins with the fault's name, for a fault. For a phase or a sample, it is the name alone
	// ("faults", "rss").
	Text  string  `json:"text,omitempty"`
	Value float64 `json:"value,omitempty"` // a sample's measurement
	// Late marks a promise that was broken only by taking too long. The wait took Value seconds, and ended Ago
	// seconds before At.
	Late bool    `json:"late,omitempty"`
	Ago  float64 `json:"ago,omitempty"`
	// Code says to a program what Text says to a person, so that Text can be reworded. The package that
	// records the event declares its codes. Most events have none.
	Code string `json:"code,omitempty"`

	Positions *Positions `json:"positions,omitempty"` // this and the next two are for a Position; other events may have an Term
	Role      string     `json:"role,omitempty"`      // leader, follower, learner, …
	Term      string     `json:"epoch,omitempty"`     // number and leader, such as 2.n3
}

// Positions records how far a node has got. For each stage in an entry's life, it holds the index of
// the last entry to have reached it.
type Positions struct {
	Written   uint64 `json:"written"`   // the last entry in the log, maybe not yet on the disk
	Synced    uint64 `json:"synced"`    // the last entry on the disk
	Committed uint64 `json:"committed"` // the last entry known to be acknowledged, as the mode requires
	Applied   uint64 `json:"applied"`   // the last entry applied to the map
}

// Frequent reports whether events like e come by the thousand. A run that is told in words leaves
// those out.
func (e Event) Frequent() bool {
	return e.Kind == Sample || e.Kind == Message || e.Kind == Position || e.Kind == Print || e.Kind == HeldUp
}

// Header identifies a run.
type Header struct {
	Scenario string `json:"scenario"`
	Column   string `json:"column"` // the column of the matrix: "01", "02", …
	World    string `json:"world"`  // "real" or "sim"
	Seed     uint64 `json:"seed"`
	Shown    uint64 `json:"shown,omitempty"` // if there were several runs, the seed of the one recorded here
	Store    string `json:"store,omitempty"` // after a ✗ of the judge, a digest that tells one reader's store from another
}

// History is what happened in a run.
type History struct {
	Header Header
	Ops    []Op
	Events []Event
}
