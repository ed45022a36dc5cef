package gateway

import (
	"net/http"
	"sync/atomic"
	"time"

	"zeyrho/steps/03-server/server"
)

// fault is something that can happen to a request.
type fault struct {
	target target
	name   string
	strike func(*exchange)
}

// target is what a fault hits.
type target int

const (
	onRequest target = iota
	onHost           // through strikeHost, so it may not happen at all
)

// longest is the longest time that a fault lasts. It exceeds the patience of a server with a
// promise, of a follower with its leader, and of most clients with a try.
const longest = 1500 * time.Millisecond

var refusal = fault{onRequest, "the request is refused", (*exchange).refuse}

func faults() []fault {
	return []fault{
		{onRequest, "the request is lost", (*exchange).loseRequest},
		{onRequest, "the reply is lost", (*exchange).loseReply},
		{onRequest, "the reply breaks off", (*exchange).breakReply},
		{onRequest, "the reply loses its version", (*exchange).stripReply},
		{onRequest, "the request is late", (*exchange).delayRequest},
		{onRequest, "the reply is late", (*exchange).delayReply},
		{onRequest, "the request comes again later", (*exchange).double},
		refusal,
		{onRequest, "a proxy answers in the server's place", (*exchange).answerAsProxy},
		{onHost, "the node dies before it replies", (*exchange).kill},
		{onHost, "the node ends under its server", (*exchange).stopNode},
		{onHost, "the disk hangs", func(x *exchange) { x.serveWhile(&x.host.slow) }},
		{onHost, "the node is cut off", func(x *exchange) { x.serveWhile(&x.host.cutOff) }},
		{onHost, "the node's links go silent", func(x *exchange) { x.serveWhile(&x.host.mute) }},
		{onHost, "the node's links flip bits", func(x *exchange) { x.serveWhile(&x.host.noisy) }},
	}
}

// aWhile draws how long a fault lasts. Short ones let only a request or two overtake.
func (x *exchange) aWhile() time.Duration {
	w := x.host.deployment
	if w.Rand.IntN(2) == 0 {
		return w.upTo(longest / 20)
	}
	return w.upTo(longest)
}

// later runs f in the background, after a while.
func (x *exchange) later(f func()) {
	x.host.deployment.gateway.meanwhile(x.host.name(), func() {
		time.Sleep(x.aWhile())
		f()
	})
}

func (x *exchange) loseRequest() {
	time.Sleep(x.aWhile())
	hangUp()
}

func (x *exchange) loseReply() {
	x.serveAnyway()
	x.loseRequest()
}

func (x *exchange) breakReply() {
	answer := x.serveAnyway()
	answer.Body.Truncate(answer.Body.Len() / 2)
	x.reply(answer)
	http.NewResponseController(x.client).Flush()
	hangUp()
}

func (x *exchange) stripReply() {
	answer := x.serveAnyway()
	answer.Header().Del("ETag")
	x.reply(answer)
}

func (x *exchange) delayRequest() {
	time.Sleep(x.aWhile())
	x.reply(x.serveAnyway())
}

func (x *exchange) delayReply() {
	answer := x.serveAnyway()
	time.Sleep(x.aWhile())
	x.reply(answer)
}

// double repeats a request that the store has carried out, or the commit at a primary. No other
// refused request is repeated. A refusal leaves no trace, so its client could not know about a copy
// that the network had made behind its back. A coordinator must, or it would split a transaction.
func (x *exchange) double() {
	answer := x.serveAnyway()
	x.reply(answer)
	carriedOut := answer.Code < 300 || answer.Code == http.StatusNotFound || answer.Code == http.StatusPreconditionFailed
	if carriedOut || x.kind() == CommitPoint {
		x.later(func() { x.serveAnyway() })
	}
}

// refuse answers as a busy server does. That is the truth about this copy of the request only.
func (x *exchange) refuse() {
	p := server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "too much work at a time")
	p.Header = http.Header{"Retry-After": {"0"}}
	p.ServeHTTP(x.client, x.request)
}

// answerAsProxy gives up on the server, which gets the request all the same.
func (x *exchange) answerAsProxy() {
	statuses := []int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	status := statuses[x.host.deployment.Rand.IntN(len(statuses))]
	http.Error(x.client, http.StatusText(status), status)
	x.later(func() { x.serveAnyway() })
}

// strikeHost records the fault and runs f in the background, unless the host suffers already.
func (x *exchange) strikeHost(f func()) {
	h := x.host
	if h.struck.CompareAndSwap(false, true) {
		x.recordFault()
		h.deployment.gateway.meanwhile(h.name(), func() {
			defer h.struck.Store(false)
			f()
		})
	}
}

func (x *exchange) kill() {
	x.serveAnyway()
	x.strikeHost(func() { x.host.restart(x.aWhile()) })
	hangUp()
}

// stopNode ends the node while it works on the request, as a failing disk does. Its server goes on
// answering for a while.
func (x *exchange) stopNode() {
	x.strikeHost(func() {
		time.Sleep(x.host.deployment.upTo(4 * time.Millisecond))
		x.host.current().stopLoop()
		time.Sleep(x.aWhile())
		x.host.restart(0)
	})
	x.reply(x.serve(x.request.Context()))
}

// serveWhile sets one of the host's troubles for a while, and serves the request as well as it can.
func (x *exchange) serveWhile(trouble *atomic.Bool) {
	x.strikeHost(func() {
		trouble.Store(true)
		time.Sleep(x.aWhile())
		trouble.Store(false)
	})
	x.reply(x.serve(x.request.Context()))
}
