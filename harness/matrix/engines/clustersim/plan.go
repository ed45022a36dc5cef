package clustersim

import (
	"encoding/json"
	"time"

	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/controlplane"
)

// Plan is a run before it happens. It is data: whoever carries it out gets the same run, to the
// last bit.
type Plan struct {
	Scenario string `json:"scenario"`
	Column   string `json:"column"` // the column of the matrix: which step is run
	Seed     uint64 `json:"seed"`   // seeds everything drawn during the run: delays, fates of disks, …

	Groups   int               `json:"groups,omitempty"` // each group has Nodes nodes; 0 means one group
	Nodes    int               `json:"nodes"`
	Acks     int               `json:"acks"`               // the quorum: how many disks must have a write
	Segment  int64             `json:"segment"`            // bytes per journal file
	Learners int               `json:"learners,omitempty"` // extra nodes that join later, as learners
	Late     int               `json:"late,omitempty"`     // how many of the nodes, the last ones, are absent at first
	Snapshot int64             `json:"snapshot,omitempty"` // bytes of log that are worth a snapshot
	Keep     int               `json:"keep,omitempty"`     // entries to keep even though a snapshot covers them
	Sync     Span              `json:"sync,omitempty"`     // roughly how long a sync takes; 0 means 2 ms
	Entry    Span              `json:"entry,omitempty"`    // the extra time a disk takes for each entry
	Jobs     Span              `json:"jobs,omitempty"`     // how long a node's background job takes, plus about 10 ms
	Queue    int               `json:"queue,omitempty"`    // bytes of writes that may wait in a node; 0 means the real limit
	Thin     bool              `json:"thin,omitempty"`     // a link carries one message at a time, so none overtakes another
	Batch    int               `json:"batch,omitempty"`    // bytes of entries per message; 0 means the real limit
	Limits   map[string]int    `json:"limits,omitempty"`   // limits of the steps that are smaller in this run, such as "catchup.pieceBytes"
	Operator Operator          `json:"operator,omitempty"`
	Stage    controlplane.Mode `json:"stage,omitempty"` // the control plane's mode, if there is one; by default the last
	Raft     Raft              `json:"raft,omitempty"`
	Blocking bool              `json:"blocking,omitempty"` // a client that waits for a locked key never asks the primary
	Lease    Span              `json:"lease,omitempty"`    // how long an elected leader answers reads without asking the others
	Timeout  Span              `json:"timeout,omitempty"`  // the election timeout; 0 means 500 ms
	Gap      Span              `json:"gap,omitempty"`      // the longest allowed time without answers during the faults, if judged; 0 means 2 s
	Work     Workload          `json:"work"`
	Times    Times             `json:"times"`
	Faults   []Fault           `json:"faults,omitempty"`

	KeepGoing bool `json:"keep_going,omitempty"` // see Scenario.KeepGoing
}

// Raft says which Raft the nodes run, where they elect their leader.
type Raft string

// The two kinds of Raft.
const (
	Extended Raft = ""      // with package election, like a real node
	Plain    Raft = "plain" // without it: see package plainraft
)

// Operator says when somebody looks after the cluster, apart from the actions listed as faults.
type Operator string

// The times at which the operator checks for a leader and appoints one if there is none.
const (
	Soon   Operator = ""        // once everything is healed
	AtLast Operator = "at last" // only after everything the cluster does by itself has been judged

	atShell Operator = "at the shell" // like Soon, but only with what the shell offers: see operator_shell.go
)

// Workload describes the clients and their operations.
type Workload struct {
	Clients  int `json:"clients"`            // each does one thing at a time
	Keys     int `json:"keys"`               // keys shared by each group of ten clients
	Rate     int `json:"rate"`               // operations per second that the clients attempt, in total
	Writes   int `json:"writes"`             // percentage of operations that write
	Numbered int `json:"numbered"`           // percentage of clients that have sessions and retry under the same number
	Session  int `json:"session"`            // percentage of reads at the level session, which any node may answer
	Stale    int `json:"stale"`              // percentage of reads at the level stale, which any node may answer
	Anywhere int `json:"anywhere,omitempty"` // percentage of reads that any node may answer, but must be up to date
	Cold     int `json:"cold"`               // percentage of other reads that go to a random node first
	Rush     int `json:"rush,omitempty"`     // multiplies Rate during the faults
	Odd      int `json:"odd,omitempty"`      // percentage of puts whose value is empty, and of the leader's reads that scan all keys
	Size     int `json:"size"`               // approximate size of a value, in bytes

	Patience Span `json:"patience,omitempty"` // how long a client waits for one answer; 0 means 700 ms

	// Script lists what each client does. If it is nil, the operations are drawn.
	Script [][]Op `json:"script,omitempty"`
}

// Op is one thing that a client does.
type Op struct {
	Pause Span              `json:"pause,omitempty"` // time since the previous operation began
	Do    string            `json:"do"`              // get, put, delete, scan, or a round of the scenario's program
	Round int               `json:"round,omitempty"` // the number of that round
	Key   string            `json:"key,omitempty"`
	Value string            `json:"value,omitempty"`
	If    string            `json:"if,omitempty"`    // absent, or now: the version this client last saw
	Level replication.Level `json:"level,omitempty"` // the level of a get
	Node  int               `json:"node,omitempty"`  // the node to ask, for a get that any node may answer
}

// Times holds the lengths of the phases of a run.
type Times struct {
	WarmUp Span `json:"warm_up"`
	Faults Span `json:"faults"`
	Settle Span `json:"settle"` // the time between healing everything and judging the recovery
	Live   Span `json:"live"`
}

// Fault is something that goes wrong, or that an operator does.
type Fault struct {
	At   Span   `json:"at"` // time since the faults began
	Kind Kind   `json:"kind"`
	Node string `json:"node,omitempty"` // n2, say; or a role at that moment: leader, follower, laggard
	To   string `json:"to,omitempty"`   // the other end of a link
	For  Span   `json:"for,omitempty"`
	// Size is the strength of the fault. Its unit depends on the kind.
	Size int `json:"size,omitempty"`
	// Op makes the fault strike in the middle of the node's work, before the Op-th operation on its
	// disk. Zero means at once. If Op is negative, only operations that publish a file count.
	Op int `json:"op,omitempty"`
	// Draw seeds the fault's own random choices, such as what the disk keeps.
	Draw uint64 `json:"draw,omitempty"`
	// When, if set, makes the fault wait from At on until an event occurs. Node and To may then be
	// self, the node at which it occurs, or peer, the other end of its message.
	When Trigger `json:"when,omitzero"`
}

// Span is a time.Duration that is written as a string in JSON.
type Span time.Duration

// String returns the text, such as 1.5s.
func (s Span) String() string { return time.Duration(s).String() }

// MarshalText returns the text.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the text.
func (s *Span) UnmarshalText(b []byte) error {
	d, err := time.ParseDuration(string(b))
	*s = Span(d)
	return err
}

func (s Span) time() time.Duration { return time.Duration(s) }

// copy returns a deep copy of p.
func (p Plan) copy() Plan {
	text, _ := json.Marshal(p) // a plan always has a JSON form
	var q Plan
	_ = json.Unmarshal(text, &q)
	return q
}
