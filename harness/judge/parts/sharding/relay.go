package sharding

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
)

// relay stands between a reader's shard map and the groups. To a sender, each group has three nodes: one that is
// down, one that does not lead, and the leader.
type relay struct {
	*testbed.Script
	groups atomic.Pointer[[]*testbed.Group] // nil until they have started

	// readOther makes a message of a request that is not a step. nil means that only steps may be sent.
	readOther func(from string, to *testbed.Group, q curl.Request) message

	countsSteps atomic.Bool // the first move is under way, and no fault explains a repeated step
	isDown      atomic.Bool // every message is lost
	silence     atomic.Pointer[silence]

	arriving sync.RWMutex // while a script holds it, no step is between its group and passages

	mu       sync.Mutex
	traps    map[place]*trap
	orders   map[string]addressOrder // by topic
	copies   []message               // they are still on their way
	passages []passage
}

// message is a request on its way to a group.
type message struct {
	from, to    string
	topic, text string // see testbed.Line
	isCall      bool   // its status is in the body of the answer
	isLost      bool   // its sender is cut off

	name   func() string           // what a trap calls it; the leader's address asks once
	arrive func(text string) reply // gives it to its group, and tells the narrative
}

// reply is a group's answer to a message. The zero value means that there is none.
type reply struct {
	status     int
	etag, body string
}

// groupNames are the groups behind a relay.
var groupNames = []string{"a", "b", "c"}

func newRelay(s *testbed.Script) *relay {
	return &relay{Script: s, traps: map[place]*trap{}, orders: map[string]addressOrder{}}
}

// start starts the groups, each with one node and the variables that env adds, and a shard map that reaches them
// through the relay.
func (r *relay) start(nodesOfMap int, env func(group string) []string) (groups []*testbed.Group, shardMap *testbed.Group) {
	var specs []testbed.Spec
	for _, name := range groupNames {
		spec := groupSpec(name, 1)
		spec.Env = append(spec.Env, env(name)...)
		specs = append(specs, spec)
	}
	all := r.Start(append(specs, testbed.Spec{Name: "map", Nodes: nodesOfMap, Env: []string{"ROUTES=" + r.listen("map")}})...)
	r.groups.Store(&all)
	return all[:len(specs)], all[len(specs)]
}

// listen opens the groups' addresses for one sender, and returns them in the form of ROUTES.
func (r *relay) listen(sender string) string {
	var routes []string
	for i, name := range groupNames {
		for address := range len(addressOrder{}) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				r.Abandon("the judge can listen for your nodes' requests (%v)", err)
				return ""
			}
			server := &http.Server{Handler: r.addressHandler(sender, i, address)}
			context.AfterFunc(r.Context(), func() { server.Close() })
			go server.Serve(l)
			routes = append(routes, name+"="+l.Addr().String())
		}
	}
	return strings.Join(routes, ",")
}

// receive reads a request for the i-th group. If there is nothing to answer, it breaks the connection.
func (r *relay) receive(req *http.Request, sender string, i int) message {
	body, err := io.ReadAll(io.LimitReader(req.Body, curl.LongestAnswer))
	groups := r.groups.Load()
	if err != nil || groups == nil || r.isDown.Load() { // an error means that the sender has died
		panic(http.ErrAbortHandler)
	}
	g := (*groups)[i]

	var st step
	switch {
	case req.URL.Path == "/rpc/Step" && json.Unmarshal(body, &st) == nil:
	case r.readOther != nil:
		var header strings.Builder
		req.Header.WriteSubset(&header, map[string]bool{"Accept-Encoding": true, "Connection": true, "Content-Length": true})
		return r.readOther(sender, g, curl.Request{Method: req.Method, Path: req.URL.RequestURI(), Header: header.String(), Body: string(body)})
	default:
		r.Fail("Your mover sent %s %s to %s, with the body %s. It may only send phases, as POST /rpc/Step.", req.Method, describe.Excerpt(req.URL.Path), g.Name, testbed.Shown(string(body)))
		panic(http.ErrAbortHandler)
	}
	st.Do, st.Shard = describe.Excerpt(st.Do), describe.Excerpt(st.Shard)
	if gaveUp := r.keepSilent(req.Context(), st); gaveUp {
		panic(http.ErrAbortHandler)
	}
	return r.stepMessage(st, g, string(body))
}

func (r *relay) stepMessage(st step, g *testbed.Group, body string) message {
	arrive := func(text string) reply {
		q := testbed.RawCall("mover", "Step", body).About(st.Shard)
		q.Text = text
		r.arriving.RLock()
		defer r.arriving.RUnlock()
		a := r.Ask(g, q)
		r.mu.Lock()
		r.passages = append(r.passages, passage{st, g.Name, a.Status})
		r.mu.Unlock()
		r.checkMoveEnds(st.Shard)
		return reply{status: http.StatusOK, body: a.Body}
	}
	return message{from: "mover", to: g.Name, topic: st.Shard, text: st.String(), isCall: true, name: func() string { return st.Do }, arrive: arrive}
}

// forward carries a message to its group, and the answer back.
func (r *relay) forward(w http.ResponseWriter, msg message) {
	name := msg.name()
	if f := r.meetFate(msg, moment{name, false}); !f.goesOn() {
		r.Tell(testbed.Line{From: msg.from, To: msg.to, Topic: msg.topic, Text: msg.text + " ⇒ it does not arrive" + describeFate(f), Lost: true})
		msg.deliver(w, f, reply{})
		return
	}
	answer := msg.arrive(msg.text)
	f := r.meetFate(msg, moment{name, true})
	if !f.goesOn() {
		r.Tell(testbed.Line{To: msg.to, Topic: msg.topic, Text: "its answer to “" + msg.text + "” is lost" + describeFate(f)})
	}
	msg.deliver(w, f, answer)
}

// meetFate returns a message's fate at a moment, once it has delayed or copied the message as that fate demands.
func (r *relay) meetFate(msg message, at moment) relayFate {
	if msg.isLost {
		return lose
	}
	f := r.fateAt(place{msg.topic, at})
	switch f {
	case delay:
		r.Sleep(30 * time.Millisecond)
	case duplicate, strand:
		r.mu.Lock()
		defer r.mu.Unlock()
		r.copies = append(r.copies, msg)
	}
	return f
}

// deliverCopies lets the late copies arrive that isDue chooses, in any order.
func (r *relay) deliverCopies(rng *rand.Rand, isDue func(message) bool) {
	var due, later []message
	r.mu.Lock()
	for _, msg := range r.copies {
		if isDue(msg) {
			due = append(due, msg)
		} else {
			later = append(later, msg)
		}
	}
	r.copies = later
	r.mu.Unlock()
	for _, msg := range shuffled(rng, due) {
		msg.arrive(msg.text + " (a delayed duplicate)")
	}
}

// falseStatuses holds what the relay answers in a group's place.
var falseStatuses = map[relayFate]int{sayUnknown: http.StatusInternalServerError, sayNoLeader: http.StatusServiceUnavailable}

func describeFate(f relayFate) string {
	if status, isFalse := falseStatuses[f]; isFalse {
		return fmt.Sprint("; its sender gets ", status)
	}
	return ""
}

// deliver ends the sender's request.
func (msg message) deliver(w http.ResponseWriter, f relayFate, answer reply) {
	switch status, isFalse := falseStatuses[f]; {
	case isFalse && msg.isCall:
		answer = reply{status: http.StatusOK, body: fmt.Sprintf(`{"Status":%d}`, status)}
	case isFalse:
		answer = reply{status: status}
	case !f.goesOn():
		answer = reply{}
	}
	if answer.status == 0 {
		panic(http.ErrAbortHandler)
	}
	if answer.etag != "" {
		w.Header().Set("ETag", answer.etag)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", fmt.Sprint(len(answer.body)))
	w.WriteHeader(answer.status)
	io.WriteString(w, answer.body)
}

// checkMoveEnds fails a mover that goes round in circles. Waiting for its answer would decide nothing, because
// its loop keeps the machine busy.
func (r *relay) checkMoveEnds(shard string) {
	const mostSteps = 500
	if r.countsSteps.Load() && len(r.passagesOf(shard)) > mostSteps {
		r.Fail("Your mover has sent more than %d phases for one move, and a group has answered each. It must notice that the move has ended, and write that into the plan.", mostSteps)
	}
}

// passagesOf returns the steps of a shard that have reached a group, in order.
func (r *relay) passagesOf(shard string) []passage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.passages), func(p passage) bool { return p.Shard != shard })
}
