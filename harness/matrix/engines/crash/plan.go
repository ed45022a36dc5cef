package crash

import (
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"zeyrho/harness/rig/limits"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/support/saved"
)

// Plan is a workload. It is data: whoever tries it sees the same result.
type Plan struct {
	What     string    `json:"what"`           // power, errors, rot or lying-sync
	Sync     string    `json:"sync"`           // batch, interval or never
	Seed     uint64    `json:"seed"`           // seeds the choice of fates
	Segment  int64     `json:"segment"`        // bytes per journal file
	Once     bool      `json:"once,omitempty"` // only crash once and look, for the shortest narrative
	Late     bool      `json:"late,omitempty"` // the power fails only while an acknowledged write is at stake
	Requests []Request `json:"requests"`

	Sessions int           `json:"sessions,omitempty"` // room in the session table; 0 means enough for all clients
	Limits   limits.Values `json:"limits,omitempty"`   // the constants of step 04 that are made small
}

// Request is what a client asks for.
type Request struct {
	Client   int    `json:"client"` // 0 is A
	Do       string `json:"do"`     // open (a session), put, delete, or again (the last numbered request)
	Key      string `json:"key,omitempty"`
	Value    string `json:"value,omitempty"`
	Size     int    `json:"size,omitempty"`     // pad the value to this size
	If       bool   `json:"if,omitempty"`       // only if the key is still as this client last saw it
	Numbered bool   `json:"numbered,omitempty"` // within the client's session
	Begins   bool   `json:"begins,omitempty"`   // starts a new batch; otherwise the request joins the previous batch
}

// The sync policies.
const (
	Batchwise = "batch"    // before every answer
	Interval  = "interval" // after every third batch
	Never     = "never"    // when the operating system feels like it
)

const (
	clients = 3
	oneFile = 1 << 20 // a segment big enough for any workload
)

// ReadPlan reads the JSON of a plan. An error names the offset or the field of the mistake.
func ReadPlan(text []byte) (Plan, error) {
	var p Plan
	text, err := saved.Decode(text)
	if err == nil {
		err = json.Unmarshal(text, &p, json.RejectUnknownMembers(true))
	}
	if err != nil {
		return p, fmt.Errorf("crash: read the plan: %w", err)
	}
	return p, p.check()
}

func (p Plan) check() error {
	switch _, known := experiments[p.What]; {
	case !known:
		return fmt.Errorf("crash: no trial %q; there are power, errors, rot and lying-sync", p.What)
	case !slices.Contains([]string{Batchwise, Interval, Never}, p.Sync):
		return fmt.Errorf("crash: no policy %q; there are batch, interval and never", p.Sync)
	case p.What == "rot" && p.Sync != Batchwise:
		return errors.New("crash: only synced data can rot, so the policy must be batch")
	case len(p.Requests) == 0:
		return errors.New("crash: the plan asks for nothing")
	case p.Segment < 0:
		return fmt.Errorf("crash: segment: %d is negative", p.Segment)
	case p.Sessions < 0:
		return fmt.Errorf("crash: sessions: %d is negative", p.Sessions)
	}
	if err := p.Limits.Check(); err != nil {
		return fmt.Errorf("crash: limits: %w", err)
	}
	for i, q := range p.Requests {
		if err := q.check(); err != nil {
			return fmt.Errorf("crash: requests[%d].%w", i, err)
		}
	}
	return nil
}

// check returns an error that begins with the name of the field that is wrong.
func (q Request) check() error {
	switch {
	case q.Client < 0 || q.Client >= clients:
		return fmt.Errorf("client: there is no client %d; they are 0 to %d", q.Client, clients-1)
	case !slices.Contains([]string{"open", "put", "delete", "again"}, q.Do):
		return fmt.Errorf("do: a client cannot do %q; it can do open, put, delete and again", q.Do)
	case q.Key == "" && (q.Do == "put" || q.Do == "delete"):
		return fmt.Errorf("key: %s needs one", q.Do)
	case q.Size < 0 || q.Size > kv.MaxValue:
		return fmt.Errorf("size: %d is not between 0 and %d", q.Size, kv.MaxValue)
	}
	return nil
}

// simpler are the ways in which a request can be simplified.
var simpler = []func(*Request){
	func(q *Request) { q.Size = 0 }, func(q *Request) { q.If = false }, func(q *Request) { q.Numbered = false },
	func(q *Request) { q.Client = 0 }, func(q *Request) { q.Begins = true },
}

// draw makes a workload of a few requests. Its journal files are so small that it fills several.
func draw(what, policy string, seed uint64) Plan {
	rng := rand.New(rand.NewPCG(seed, 100))
	p := Plan{What: what, Sync: policy, Seed: seed, Segment: 700 + rng.Int64N(1200)}
	for client := range clients {
		p.Requests = append(p.Requests, Request{Client: client, Do: "open"})
	}
	for i := range 18 {
		q := Request{Client: rng.IntN(clients), Do: "put", Key: fmt.Sprintf("k%d", 1+rng.IntN(5)), Begins: rng.IntN(2) == 0}
		q.Numbered, q.If = rng.IntN(2) == 0, rng.IntN(3) == 0
		switch rng.IntN(6) {
		case 0:
			q = Request{Client: q.Client, Do: "again", Begins: q.Begins}
		case 1:
			q.Do = "delete"
		default:
			q.Value, q.Size = fmt.Sprintf("%s%d", name(q.Client), i), []int{0, 40, 300, 1200}[rng.IntN(4)]
		}
		p.Requests = append(p.Requests, q)
	}
	p.Limits = limits.Draw(seed, what+" "+policy).Only("journal", "durable")
	if rng.IntN(3) == 0 || policy == Interval { // so that even the shortest cell forgets sessions
		p.Sessions = 1 + rng.IntN(clients)
		reopen := Request{Client: rng.IntN(clients), Do: "open"}
		p.Requests = slices.Insert(p.Requests, len(p.Requests)/2, reopen)
	}
	return p
}

// settings are the first entry of the plan's journal, so version v belongs to the oracle's log[v-2].
func (p Plan) settings() machine.Settings {
	return machine.Settings{Sessions: cmp.Or(p.Sessions, clients+2), Incarnation: "sim"}
}

// small returns the lines with which a narrative says what the plan has made small.
func (p Plan) small() (lines []string) {
	if len(p.Limits) > 0 {
		lines = append(lines, p.Limits.Note())
	}
	if p.Sessions > 0 {
		lines = append(lines, fmt.Sprintf("the store has room for %d sessions", p.Sessions))
	}
	return lines
}

func name(client int) string { return string(rune('A' + client)) }
