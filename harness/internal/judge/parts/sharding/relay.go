package sharding

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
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

// moment is a point on a step's way through the relay.
type moment struct {
	do    string
	after bool // the group has taken the step, and its answer is on the way back
}

func (at moment) String() string {
	if at.after {
		return "after the " + at.do
	}
	return "before the " + at.do
}

// everyMoment lists the six moments of a move.
var everyMoment = []moment{{freeze, false}, {freeze, true}, {install, false}, {install, true}, {drop, false}, {drop, true}}

// fate is what the relay does with a step at a moment.
type fate int

const (
	pass        fate = iota
	lose             // the mover's connection breaks
	sayUnknown       // the mover gets 500, as from a leader that was deposed
	sayNoLeader      // the mover gets 503
)

// trap waits for one moment of one shard's move.
type trap struct {
	shard  string
	at     moment
	sprung chan struct{} // closed when a step is at that moment
	fate   chan fate     // the step waits for this
}

// passage is a step that has reached its group.
type passage struct {
	step
	group  string
	status int // the group's answer
}

// relay stands between a reader's mover and the groups. To the mover, each group has three nodes: one that is
// down, one that does not lead, and the leader.
type relay struct {
	*script.Script

	countsSteps atomic.Bool // the first move is under way, and no fault explains a repeated step

	mu       sync.Mutex
	trap     *trap // nil if none is set
	passages []passage
}

// listen opens the addresses of the named groups, and returns the value of ROUTES. group returns nil until they have started.
func (r *relay) listen(names []string, group func(name string) *script.Group) (string, error) {
	var routes []string
	for _, name := range names {
		handlers := []http.HandlerFunc{
			func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
			func(w http.ResponseWriter, req *http.Request) {
				io.Copy(io.Discard, req.Body)
				deliver(w, sayNoLeader, "")
			},
			func(w http.ResponseWriter, req *http.Request) { r.forward(w, req, group(name)) },
		}
		if name == "b" { // the leader is not always the last
			handlers[0], handlers[2] = handlers[2], handlers[0]
		}
		for _, handler := range handlers {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return "", err
			}
			server := &http.Server{Handler: handler}
			context.AfterFunc(r.Context(), func() { server.Close() })
			go server.Serve(l)
			routes = append(routes, name+"="+l.Addr().String())
		}
	}
	return strings.Join(routes, ","), nil
}

// forward carries a step to g, and the answer back.
func (r *relay) forward(w http.ResponseWriter, req *http.Request, g *script.Group) {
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
	q := script.RawCall("mover", "Step", string(body)).About(st.Shard)
	q.Text = st.String()

	if f := r.fateAt(st, moment{st.Do, false}); f != pass {
		r.Tell(script.Line{From: "mover", To: g.Name, Topic: st.Shard, Text: q.Text + " ⇒ it never arrives" + describeFate(f)})
		deliver(w, f, "")
		return
	}
	a := r.Ask(g, q)
	r.record(passage{step: st, group: g.Name, status: a.Status})
	r.checkMoveEnds(st.Shard)
	f := r.fateAt(st, moment{st.Do, true})
	if f != pass {
		r.Tell(script.Line{To: g.Name, Topic: st.Shard, Text: "that answer is lost" + describeFate(f)})
	}
	deliver(w, f, a.Body)
}

func describeFate(f fate) string {
	if f == sayUnknown {
		return "; the mover gets 500"
	}
	return ""
}

// deliver ends a mover's request.
func deliver(w http.ResponseWriter, f fate, answer string) {
	switch f {
	case lose:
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

func (r *relay) record(p passage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.passages = append(r.passages, p)
}

// checkMoveEnds fails a mover that goes round in circles. Waiting for its answer would decide nothing, because
// its loop keeps the machine busy.
func (r *relay) checkMoveEnds(shard string) {
	const mostSteps = 500
	if r.countsSteps.Load() && len(r.passagesOf(shard)) > mostSteps {
		r.Fail("Your mover has sent more than %d steps for one move, and a group has answered each. It must notice that the move has ended, and write that into the plan.", mostSteps)
	}
}

// setTrap holds the next step of a shard that comes to a moment.
func (r *relay) setTrap(shard string, at moment) *trap {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.trap = &trap{shard: shard, at: at, sprung: make(chan struct{}), fate: make(chan fate, 1)}
	return r.trap
}

// await reports whether the trap was sprung in time.
func (t *trap) await(s *script.Script) bool {
	select {
	case <-t.sprung:
		return true
	case <-time.After(s.Limit()):
		s.FailLate(s.Limit(), "Your mover was asked to move shard %s, and has sent no %s.", t.shard, t.at.do)
	case <-s.Context().Done():
	}
	return false
}

// fateAt returns what happens to a step at a moment. If a trap is set there, it waits for the script's decision.
func (r *relay) fateAt(st step, at moment) fate {
	r.mu.Lock()
	t := r.trap
	if t == nil || t.shard != st.Shard || t.at != at {
		r.mu.Unlock()
		return pass
	}
	r.trap = nil
	r.mu.Unlock()

	close(t.sprung)
	select {
	case f := <-t.fate:
		return f
	case <-r.Context().Done():
		return lose
	}
}

// passagesOf returns the steps of a shard that have reached a group, in order.
func (r *relay) passagesOf(shard string) []passage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.passages), func(p passage) bool { return p.Shard != shard })
}

// diagnose returns the mistake that a mover's steps show. If they show none, it returns the test's own suspicion.
func diagnose(passages []passage, suspicion string) string {
	frozenAt, installedAt, frozen := map[int]string{}, map[int]string{}, 0
	for _, p := range passages {
		taken := p.status == http.StatusOK
		switch {
		case p.Do == install && frozenAt[p.Move] == p.group:
			return fmt.Sprintf("Move %d goes from %s to %[2]s. If the shard is there already, answer 200 and send no step.", p.Move, p.group)
		case p.Do == install && installedAt[p.Move] != "" && installedAt[p.Move] != p.group:
			return fmt.Sprintf("Move %d was sent to two destinations, %s and %s. Its destination must be in the shard map before the first step, and no mover may replace that plan.", p.Move, installedAt[p.Move], p.group)
		case p.Do == install && taken:
			installedAt[p.Move] = p.group
		case p.Do == drop && taken && installedAt[p.Move] == "":
			return fmt.Sprintf("The drop of move %d came before any group had taken its install. Until then, the source has the only copy.", p.Move)
		case p.Do == freeze && p.Move > frozen && frozen > 0 && installedAt[frozen] == "":
			return fmt.Sprintf("Move %d began before move %d had ended. Finish the plan that is in the shard map first, whatever its destination is.", p.Move, frozen)
		case p.Do == freeze && taken:
			frozen, frozenAt[p.Move] = max(frozen, p.Move), p.group
		}
	}
	if frozen > 0 && installedAt[frozen] == "" {
		return strings.TrimSpace(fmt.Sprintf("Move %d has frozen the shard, and no group has taken its install. %s", frozen, suspicion))
	}
	return suspicion
}
