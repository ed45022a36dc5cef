package history

import (
	"slices"
	"sync"
	"time"
)

// Counts measures a run's progress. A fault plan is keyed to these numbers rather than the clock,
// so that a slow machine gets the same faults as a fast one.
type Counts struct {
	Ended   int // operations answered or given up so far, including OK and Unknown
	OK      int
	Unknown int
}

// Answer is how an operation ended. See Op for the meaning of the fields.
type Answer struct {
	Outcome Outcome
	Status  Status
	Version uint64
	Value   string // get
	Items   []Item // scan, transaction
	Writes  []Item // transaction
	More    bool   // scan
	Error   string
	Node    string // who served it, if that is known
	At      Place  // if the client was told
}

// Recorder writes down a run while it happens. All its methods may be called
// by many goroutines at once.
//
// Invariants:
//   - An operation's Call is read before its client asks, and its Return after
//     the answer came, so the recorded interval holds the true one.
//   - Ids and Calls grow together.
//   - A client has one operation at a time, and none after an Unknown.
type Recorder struct {
	header Header
	clock  func() int64

	// OnBegin and OnEnd, if set before the first operation, are called after
	// every begin and end by the goroutine of the client that caused it, with
	// no lock held. An OnEnd that blocks holds up its own client only.
	OnBegin func(Op)
	OnEnd   func(Op)

	mu      sync.Mutex
	phase   string
	ops     []*Op // indexed by ID; Outcome is "" while an operation runs
	events  []Event
	counts  Counts
	clients int
}

// NewRecorder begins a run. Its clock starts at 0 and its phase is "start".
func NewRecorder(h Header) *Recorder {
	start := time.Now()
	return NewRecorderBy(h, func() int64 { return int64(time.Since(start)) })
}

// NewRecorderBy begins a run that has its own clock, as a simulation does. The clock must return
// the nanoseconds since the run began, and must never go back.
func NewRecorderBy(h Header, clock func() int64) *Recorder {
	return &Recorder{header: h, clock: clock, phase: "start"}
}

// Now returns the nanoseconds since the run began, by a clock that never goes
// back.
func (r *Recorder) Now() int64 { return r.clock() }

// Counts returns the run's counts so far.
func (r *Recorder) Counts() Counts {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts
}

// Take adopts the history of another run, which has its own clock, as if it had been recorded here.
// The recorder must not have any operations yet.
func (r *Recorder) Take(h History) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.header.Shown = h.Header.Seed
	r.events = append(r.events, h.Events...)
	for _, op := range h.Ops {
		r.ops = append(r.ops, &op)
		r.clients = max(r.clients, op.Client+1)
	}
}

// Phase begins a phase: operations called from now on belong to it.
func (r *Recorder) Phase(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.phase = name
	r.events = append(r.events, Event{At: r.Now(), Kind: Phase, Text: name})
}

// Event records that something happened now: e.At is filled in.
func (r *Recorder) Event(e Event) { r.Lasting(e) }

// Lasting records an event that begins now and lasts until over is called. If over is never called,
// Until stays 0.
func (r *Recorder) Lasting(e Event) (over func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.At = r.Now()
	i := len(r.events)
	r.events = append(r.events, e)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.events[i].Until = r.Now()
	}
}

// Sample records a measurement, such as the memory of a node.
func (r *Recorder) Sample(node, name string, value float64) {
	r.Event(Event{Kind: Sample, Node: node, Text: name, Value: value})
}

// Client returns a new client, with a number of its own.
func (r *Recorder) Client() *Client {
	return &Client{r: r, number: -1}
}

// History returns what has been recorded so far. Operations that have no
// answer yet are Unknown in it.
func (r *Recorder) History() History {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := History{Header: r.header, Ops: slices.Grow([]Op(nil), len(r.ops)), Events: slices.Clone(r.events)}
	for i, op := range r.ops {
		h.Ops = append(h.Ops, *op)
		if op.Outcome == "" {
			h.Ops[i].Outcome, h.Ops[i].Error = Unknown, "no answer yet"
		}
	}
	return h
}

func (r *Recorder) begin(op *Op) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if op.Client < 0 {
		op.Client = r.clients
		r.clients++
	}
	op.ID, op.Phase, op.Call = len(r.ops), r.phase, r.Now()
	r.ops = append(r.ops, op)
}

func (r *Recorder) end(op *Op, at int64, a Answer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	op.Return, op.Outcome, op.Status, op.Version = at, a.Outcome, a.Status, a.Version
	op.Items, op.More, op.Error, op.Node, op.At = a.Items, a.More, a.Error, a.Node, a.At
	if op.Kind == Get {
		op.Value = a.Value
	}
	if a.Writes != nil {
		op.Writes = a.Writes
	}
	r.counts.Ended++
	switch a.Outcome {
	case OK:
		r.counts.OK++
	case Unknown:
		r.counts.Unknown++
	}
}

// Client is one caller of the store. It does one thing at a time and is for use by one goroutine.
type Client struct {
	r      *Recorder
	number int // -1 if the next operation gets a fresh number
	busy   bool
}

// Begin records that the client is about to ask for op. The caller sets Kind, Key, Value, If,
// After, Limit, Level, Writes, Conditions and AcrossGroups; the rest is filled in. Ask the store
// after Begin has returned, and call End when the answer arrives.
func (c *Client) Begin(op Op) *Call {
	if c.busy {
		panic("history: a client began an operation before its last one ended")
	}
	c.busy = true
	op.Client = c.number
	c.r.begin(&op)
	c.number = op.Client
	if c.r.OnBegin != nil {
		c.r.OnBegin(op)
	}
	return &Call{c, &op}
}

// Call is a running operation.
type Call struct {
	c  *Client
	op *Op // only its client changes it, under the lock
}

// End records the answer and returns the whole operation. After an Unknown, the client's next
// operation has a new client number: the request may still take effect later, alongside whatever
// the client does next.
func (c *Call) End(a Answer) Op {
	at := c.c.r.Now()
	if !c.c.busy {
		panic("history: an operation ended twice")
	}
	c.c.r.end(c.op, at, a)
	c.c.busy = false
	if a.Outcome == Unknown {
		c.c.number = -1
	}
	if c.c.r.OnEnd != nil {
		c.c.r.OnEnd(*c.op)
	}
	return *c.op
}
