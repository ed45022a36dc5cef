package raftrules

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// The keys that clients write and read.
const (
	usualKey = "seats"
	otherKey = "other" // no sample holds it, so a read shows whether one certain write was applied
)

// request is a client's request to the node. It runs in the background.
type request struct {
	began      time.Time
	hangUp     func()
	httpStatus atomic.Int64 // the HTTP status; 0 until there is one, and hungUp if there never will be
}

const hungUp = -1

func (r *request) status() int     { return int(r.httpStatus.Load()) }
func (r *request) succeeded() bool { return r.status()/100 == 2 }
func (r *request) failed() bool    { return r.status() != 0 && !r.succeeded() }

// sendClientRequest sends the node a PUT or a GET.
func (c *conversation) sendClientRequest(method, key, value string) *request {
	ctx, hangUp := context.WithCancel(c.ctx)
	r := &request{began: time.Now(), hangUp: hangUp}
	name, addr := raftwatch.NodeName(c.nodeID), c.clients
	what := method
	if key != usualKey {
		what += fmt.Sprintf(" of %q", key)
	}
	if len(value) >= kibibyte {
		what += fmt.Sprintf(" of %d KiB", len(value)/kibibyte)
	}
	c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: "gets a client's " + what})
	c.tasks.Go(func() {
		a := c.client.Send(ctx, curl.Request{Method: method, Path: "/kv/" + key, Body: value}, addr)
		if a.Err != nil {
			r.httpStatus.Store(hungUp)
			return
		}
		c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: fmt.Sprintf("answers the %s with %d", what, a.StatusCode)})
		r.httpStatus.Store(int64(a.StatusCode))
	})
	return r
}

const kibibyte = 1 << 10

func (c *conversation) put() *request { return c.sendClientRequest(http.MethodPut, usualKey, "40") }

// putOfSize writes a value of that many bytes. Any Raft gets a tenth, since some send their whole log with each heartbeat.
func (c *conversation) putOfSize(size int) *request {
	if c.AnyRaft {
		size = 1 + size/10
	}
	return c.sendClientRequest(http.MethodPut, usualKey, strings.Repeat("4", size))
}

func (c *conversation) get(key string) *request { return c.sendClientRequest(http.MethodGet, key, "") }

// findsKey makes the node lead, and reports whether its store has key.
func (c *conversation) findsKey(key string) bool {
	c.loses = nothing
	c.makeLeader()
	return c.awaitRead(key, c.get(key))
}

// awaitRead reports whether the leader finds key. It repeats read if that fails.
func (c *conversation) awaitRead(key string, read *request) bool {
	c.awaitIfUnderstood("does not answer a read, although its followers acknowledge everything", func(m *call) bool {
		if read.status() == http.StatusNotFound {
			return true
		}
		if read.failed() && m == nil {
			read = c.get(key)
		}
		return read.succeeded()
	})
	return read.succeeded()
}

// retryWrite returns write, or a new one if write is nil or has failed. A node may refuse clients for a
// while after it has won.
func (c *conversation) retryWrite(write *request) *request {
	if write == nil || write.failed() && time.Since(write.began) > 2*pollInterval {
		return c.put()
	}
	return write
}
