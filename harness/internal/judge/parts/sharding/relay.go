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

	"zeyrho/harness/internal/excerpt"
	"zeyrho/harness/internal/judge/parts/script"
)

// relay stands between a reader's mover and the groups. To the mover, each group has three nodes: one that is
// down, one that does not lead, and the leader.
type relay struct {
	*script.Script

	countsSteps atomic.Bool // the first move is under way, and no fault explains a repeated step
	silence     atomic.Pointer[silence]

	mu       sync.Mutex
	traps    map[place]*trap
	copies   []message // they are still on their way
	passages []passage
}

// message is a step on its way to a group.
type message struct {
	step
	to      *script.Group
	request script.Request
}

// listen opens the addresses of the named groups, and returns the value of ROUTES. group returns nil until they have started.
func (r *relay) listen(names []string, group func(name string) *script.Group) (string, error) {
	var routes []string
	for _, name := range names {
		nodes := []func(http.ResponseWriter, message){
			func(w http.ResponseWriter, _ message) { deliver(w, lose, "") },
			func(w http.ResponseWriter, _ message) { deliver(w, sayNoLeader, "") },
			r.forward,
		}
		if name == "b" { // the leader is not always the last
			slices.Reverse(nodes)
		}
		for _, node := range nodes {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return "", err
			}
			server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				node(w, r.receive(req, group(name)))
			})}
			context.AfterFunc(r.Context(), func() { server.Close() })
			go server.Serve(l)
			routes = append(routes, name+"="+l.Addr().String())
		}
	}
	return strings.Join(routes, ","), nil
}

// receive reads a mover's request for g. If there is nothing to answer, it breaks the connection.
func (r *relay) receive(req *http.Request, g *script.Group) message {
	const longestStep = 16 << 20
	body, err := io.ReadAll(io.LimitReader(req.Body, longestStep))
	if err != nil || g == nil {
		panic(http.ErrAbortHandler) // the mover has died, or the groups have not started
	}
	var st step
	if req.URL.Path != "/rpc/Step" || json.Unmarshal(body, &st) != nil {
		r.Fail("Your mover sent %s %s to %s, with the body %s. It may only send steps, as POST /rpc/Step.", req.Method, excerpt.Line(req.URL.Path), g.Name, script.Shown(string(body)))
		panic(http.ErrAbortHandler)
	}
	st.Do, st.Shard = excerpt.Line(st.Do), excerpt.Line(st.Shard)
	if gaveUp := r.keepSilent(req.Context(), st); gaveUp {
		panic(http.ErrAbortHandler)
	}
	q := script.RawCall("mover", "Step", string(body)).About(st.Shard)
	q.Text = st.String()
	return message{st, g, q}
}

// forward carries a step to its group, and the answer back.
func (r *relay) forward(w http.ResponseWriter, msg message) {
	if f := r.meetFate(msg, moment{msg.Do, false}); !f.goesOn() {
		r.Tell(script.Line{From: "mover", To: msg.to.Name, Topic: msg.Shard, Text: msg.String() + " ⇒ it does not arrive" + describeFate(f), Lost: true})
		deliver(w, f, "")
		return
	}
	a := r.arrive(msg)
	r.checkMoveEnds(msg.Shard)
	f := r.meetFate(msg, moment{msg.Do, true})
	if !f.goesOn() {
		r.Tell(script.Line{To: msg.to.Name, Topic: msg.Shard, Text: "that answer is lost" + describeFate(f)})
	}
	deliver(w, f, a.Body)
}

// meetFate returns a step's fate at a moment, once it has delayed or copied the step as that fate demands.
func (r *relay) meetFate(msg message, at moment) fate {
	f := r.fateAt(msg.step, at)
	switch f {
	case delay:
		r.Sleep(30 * time.Millisecond)
	case duplicate, strand:
		msg.request.Text += " (a late copy)"
		r.mu.Lock()
		defer r.mu.Unlock()
		r.copies = append(r.copies, msg)
	}
	return f
}

// arrive gives a step to its group.
func (r *relay) arrive(msg message) script.Answer {
	a := r.Ask(msg.to, msg.request)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.passages = append(r.passages, passage{msg.step, msg.to.Name, a.Status})
	return a
}

// deliverCopies lets about half of the late copies arrive, in any order.
func (r *relay) deliverCopies(rng *rand.Rand) {
	r.mu.Lock()
	copies := shuffled(rng, r.copies)
	half := len(copies) / 2
	r.copies = slices.Clone(copies[:half])
	r.mu.Unlock()
	for _, msg := range copies[half:] {
		r.arrive(msg)
	}
}

func describeFate(f fate) string {
	switch f {
	case sayUnknown:
		return "; the mover gets 500"
	case sayNoLeader:
		return "; the mover gets 503"
	}
	return ""
}

// deliver ends a mover's request.
func deliver(w http.ResponseWriter, f fate, answer string) {
	switch f {
	case lose, strand:
		panic(http.ErrAbortHandler)
	case sayUnknown:
		answer = `{"Status":500}`
	case sayNoLeader:
		answer = `{"Status":503}`
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", fmt.Sprint(len(answer)))
	io.WriteString(w, answer)
}

// checkMoveEnds fails a mover that goes round in circles. Waiting for its answer would decide nothing, because
// its loop keeps the machine busy.
func (r *relay) checkMoveEnds(shard string) {
	const mostSteps = 500
	if r.countsSteps.Load() && len(r.passagesOf(shard)) > mostSteps {
		r.Fail("Your mover has sent more than %d steps for one move, and a group has answered each. It must notice that the move has ended, and write that into the plan.", mostSteps)
	}
}

// passagesOf returns the steps of a shard that have reached a group, in order.
func (r *relay) passagesOf(shard string) []passage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.passages), func(p passage) bool { return p.Shard != shard })
}
