package gateway

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// gateway stands in front of every server and decides what happens to each request, whether it comes
// from a client or from another server.
//
// A seed picks some of the faults and gives each kind of request its own odds of meeting one. So in
// one run most commits are late, and in another only reads suffer. Trouble also comes in streaks:
// the retry of a write that met a fault is likely to meet another, and for some writes every retry
// is refused.
//
// So that no fault depends on luck, the first few writes of a run meet planned ones. Seeds take them
// in turn, and a few seeds in a row plan them all.
type gateway struct {
	deployment *Deployment
	seed       uint64
	faults     []fault              // the faults of this run
	stormy     atomic.Bool          // whether requests meet random faults
	busy       atomic.Int64         // faults and requests that are under way
	hold       atomic.Pointer[hold] // see Deployment.Overtake

	mu      sync.Mutex
	planned []fault           // the faults that the next writes meet
	script  Script            // see Deployment.Follow
	late    *exchange         // the copy that arrives when the script ends; nil if there is none
	streaks map[string]streak // keyed by the group and identity of a write
}

// streak is the trouble that awaits the retries of a write.
type streak int

const (
	noStreak streak = iota // the write has met no fault yet
	moreFaults
	onlyRefusals
)

// seedsForAllFaults is how many seeds in a row it takes to plan every fault.
const seedsForAllFaults = 5

func newGateway(w *Deployment, seed uint64) *gateway {
	g := &gateway{deployment: w, seed: seed, streaks: map[string]streak{}}
	all := faults()
	for _, i := range w.Rand.Perm(len(all))[:3+w.Rand.IntN(len(all)-2)] {
		g.faults = append(g.faults, all[i])
	}

	turns := slices.Collect(slices.Chunk(all, (len(all)+seedsForAllFaults-1)/seedsForAllFaults))
	g.planned = turns[seed%uint64(len(turns))]
	return g
}

// before returns the handler that stands before inner, the handler of h.
func (g *gateway) before(h *host, inner http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.busy.Add(1)
		defer g.busy.Add(-1)
		body, err := io.ReadAll(r.Body)
		if err != nil {
			hangUp()
		}
		x := &exchange{host: h, inner: inner, client: w, request: r, body: body}
		time.Sleep(g.deployment.upTo(4 * time.Millisecond))

		if hold := g.hold.Load(); hold != nil && hold.path == r.URL.Path && g.hold.CompareAndSwap(hold, nil) {
			x.holdReply(hold)
			return
		}
		f, struck := g.draw(x)
		if !struck {
			x.applyMishap(g.mishap(x))
			return
		}
		x.fault = f.name
		if f.target == onRequest {
			x.recordFault()
		}
		f.strike(x)
	})
}

// draw decides whether a request meets a fault, and which.
func (g *gateway) draw(x *exchange) (f fault, struck bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.stormy.Load() {
		return f, false
	}

	identity := x.request.Header.Get("Idempotency-Key")
	if identity != "" && len(g.planned) > 0 {
		f, g.planned = g.planned[0], g.planned[1:]
		return f, true
	}

	percents := []int{0, 2, 5, 10, 30}
	percent := percents[crc32.ChecksumIEEE(fmt.Append(nil, g.seed, x.kind()))%uint32(len(percents))]
	write := x.host.group + identity
	switch g.streaks[write] {
	case moreFaults:
		percent = 50
	case onlyRefusals:
		return refusal, true
	}
	if g.deployment.Rand.IntN(100) >= percent {
		return f, false
	}
	if identity != "" {
		g.streaks[write] = []streak{moreFaults, moreFaults, onlyRefusals}[g.deployment.Rand.IntN(3)]
	}
	return g.faults[g.deployment.Rand.IntN(len(g.faults))], true
}

// meanwhile runs f in the background, as part of a fault.
func (g *gateway) meanwhile(who string, f func()) {
	g.busy.Add(1)
	go func() {
		defer g.busy.Add(-1)
		g.deployment.guard(who, f)
	}()
}

// exchange is a request that has reached the gateway, and the way back to its client.
type exchange struct {
	host    *host
	inner   http.Handler
	client  http.ResponseWriter
	request *http.Request
	body    []byte
	fault   string // the name of the fault that it meets, if any
}

func (x *exchange) recordFault() {
	text := fmt.Sprintf("%s: %s %s", x.fault, x.kind(), x.request.Header.Get("Idempotency-Key"))
	x.host.deployment.fault(x.host.name(), strings.TrimSpace(text))
}

// action finds what a part of a transaction asks for.
var action = regexp.MustCompile(`"do":"(\w+)"`)

// CommitPoint is the kind of request that decides a transaction across groups.
const CommitPoint = "POST /part commit at the primary"

// kind names the sort of request, such as "PUT /kv" or "POST /part keep".
func (x *exchange) kind() string {
	first, _, _ := strings.Cut(strings.TrimPrefix(x.request.URL.Path, "/"), "/")
	kind := x.request.Method + " /" + first
	if found := action.FindSubmatch(x.body); found != nil {
		kind += " " + string(found[1])
		if string(found[1]) == "commit" && bytes.Contains(x.body, []byte(`"txn"`)) {
			kind += " at the primary"
		}
	}
	return kind
}

// serve gives the server a copy of the request and returns its answer.
func (x *exchange) serve(ctx context.Context) *httptest.ResponseRecorder {
	r := x.request.Clone(ctx)
	r.Body = http.NoBody
	if len(x.body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(x.body))
	}
	answer := httptest.NewRecorder()
	x.inner.ServeHTTP(answer, r)
	return answer
}

// serveAnyway is serve for a server that does not notice when the client leaves.
func (x *exchange) serveAnyway() *httptest.ResponseRecorder {
	return x.serve(context.WithoutCancel(x.request.Context()))
}

// reply sends the client an answer.
func (x *exchange) reply(answer *httptest.ResponseRecorder) {
	time.Sleep(x.host.deployment.upTo(4 * time.Millisecond))
	maps.Copy(x.client.Header(), answer.Header())
	x.client.WriteHeader(answer.Code)
	x.client.Write(answer.Body.Bytes()) // if this fails, the client has left
}

// hangUp ends a handler and closes its connection without an answer.
func hangUp() { panic(http.ErrAbortHandler) }
