package gateway

import (
	"context"
	"sync/atomic"
)

// Mishap is what a Script does to one send of a write.
type Mishap string

// The mishaps. None of them takes time, and only Outage leaves a copy of the request on its way.
const (
	Served      Mishap = "served"
	Refused     Mishap = "refused"
	RequestLost Mishap = "request lost"
	ReplyLost   Mishap = "reply lost"
	// ServerLost is ReplyLost, after which no server accepts a connection until the script ends.
	ServerLost Mishap = "reply lost, and no more connections"
	// Outage is Refused, as is every later write to that group until the script ends. Then a copy arrives.
	Outage Mishap = "refused, and a copy arrives later"
)

// Silent reports whether the client gets no answer.
func (m Mishap) Silent() bool { return m != Served && m != Refused && m != Outage }

// Script chooses the mishap of each send of a numbered write. The kind is such as "PUT /kv" or
// "POST /part abort". All sends of one write, and no others, have the same identity.
type Script func(kind, identity string) Mishap

// Follow calls f while writes meet what script says, instead of random faults. So the caller knows
// what really happened, and what a client could know of it. Calls of script do not overlap.
func (w *Deployment) Follow(script Script, f func()) {
	w.gateway.setScript(script)
	f()
	late := w.gateway.setScript(nil)
	w.network.noClients.Store(false)
	if late != nil {
		late.serveAnyway()
	}
}

// setScript replaces the script. It returns the copy that an Outage of the previous one has left on its way, or nil.
func (g *gateway) setScript(script Script) (late *exchange) {
	g.mu.Lock()
	defer g.mu.Unlock()
	late = g.late
	g.script, g.late = script, nil
	return late
}

// mishap returns what the script, if there is one, says about a request.
func (g *gateway) mishap(x *exchange) Mishap {
	g.mu.Lock()
	defer g.mu.Unlock()
	identity := x.request.Header.Get("Idempotency-Key")
	if g.script == nil || identity == "" {
		return Served
	}
	if g.late != nil && g.late.host.group == x.host.group {
		return Refused
	}
	m := g.script(x.kind(), x.host.group+identity)
	if m == Outage {
		g.late = x
	}
	return m
}

// applyMishap answers the request, or fails to, as m says.
func (x *exchange) applyMishap(m Mishap) {
	switch m {
	case Served:
		x.reply(x.serve(x.request.Context()))
	case Refused, Outage:
		x.refuse()
	case RequestLost:
		hangUp()
	case ReplyLost:
		x.serveAnyway()
		hangUp()
	case ServerLost:
		x.serveAnyway()
		x.host.deployment.network.noClients.Store(true)
		hangUp()
	}
}

// hold is a reply that the gateway is to keep back.
type hold struct {
	path           string
	ready, release chan struct{}
}

// Overtake calls slow and keeps back the reply to the next request for path. While that reply
// waits, it calls fast. So whoever asked goes on with an answer that is no longer true.
func (w *Deployment) Overtake(path string, slow, fast func()) {
	h := &hold{path: path, ready: make(chan struct{}), release: make(chan struct{})}
	w.gateway.hold.Store(h)
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.guard("the slow client", slow)
	}()

	select {
	case <-h.ready:
		fast()
	case <-done:
		w.gateway.hold.Store(nil)
		w.crash("the slow client", "nobody has asked for "+path)
	}
	close(h.release)
	<-done
}

func (x *exchange) holdReply(h *hold) {
	answer := x.serveAnyway()
	close(h.ready)
	<-h.release
	x.reply(answer)
}

// Abandon reads key at every node several times, each time leaving at a later step of the
// server's work. Whatever a server takes for a request, it must give back on each of those ways
// out: see Rest.
func (w *Deployment) Abandon(key string) {
	const steps = 5 // too few to outwait a prepared transaction
	for _, h := range w.nodes() {
		for n := range int64(steps) {
			ctx, cancel := context.WithCancel(context.Background())
			leaving := &countdownContext{Context: ctx, leave: cancel}
			leaving.waits.Store(n)
			h.current().store.Get(leaving, key) // any answer will do
			cancel()
		}
	}
}

// countdownContext is a context that ends when it has been waited on a number of times.
type countdownContext struct {
	context.Context
	leave func()
	waits atomic.Int64
}

func (f *countdownContext) Done() <-chan struct{} {
	if f.waits.Add(-1) < 0 {
		f.leave()
	}
	return f.Context.Done()
}
