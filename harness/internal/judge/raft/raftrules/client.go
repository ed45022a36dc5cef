package raftrules

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// sampleKey is the key in the samples, which played leaders send again and again. So a read of it says nothing about
// a client's write. Outside the conversations that yield samples, each write has a key and a value of its own.
const sampleKey = "seats"

// request is a client's request to the node. It runs in the background.
type request struct {
	key, value string // value is empty for a read
	began      time.Time
	hangUp     func()
	httpStatus atomic.Int64 // the HTTP status; 0 until there is one, and hungUp if there never will be
	op         history.Op   // may be read once there is a status
}

const hungUp = -1

func (r *request) status() int     { return int(r.httpStatus.Load()) }
func (r *request) succeeded() bool { return r.status()/100 == 2 }
func (r *request) failed() bool    { return r.status() != 0 && !r.succeeded() }

// outcome returns how r has ended, as far as its client can tell by now.
func (r *request) outcome() history.Outcome {
	if r.status() == 0 {
		return history.Unknown
	}
	return r.op.Outcome
}

// sendClientRequest sends the node a PUT or a GET, and records it in the conversation's history.
func (c *conversation) sendClientRequest(kind history.Kind, key, value string) *request {
	ctx, hangUp := context.WithCancel(c.ctx)
	r := &request{key: key, value: value, began: time.Now(), hangUp: hangUp}
	q := curl.Request{Method: http.MethodGet, Path: "/kv/" + key, Body: value}
	if kind == history.Put {
		q.Method = http.MethodPut
	}
	name, addr := raftwatch.NodeName(c.nodeID), c.clients
	what := fmt.Sprintf("%s of %q", q.Method, key)
	if len(value) >= kibibyte {
		what += fmt.Sprintf(" (%d KiB)", len(value)/kibibyte)
	}

	c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: "gets a client's " + what})
	running := c.rec.Client().Begin(history.Op{Kind: kind, Key: key, Value: value})
	c.tasks.Go(func() {
		a := c.client.Send(ctx, q, addr)
		if a.Err != nil {
			r.op = running.End(history.Answer{Outcome: history.Unknown})
			r.httpStatus.Store(hungUp)
			return
		}
		r.op = running.End(interpret(kind, a.StatusCode, a.Text))
		c.rec.Event(history.Event{Kind: history.Note, Node: name, Text: fmt.Sprintf("answers the %s with %d", what, a.StatusCode)})
		r.httpStatus.Store(int64(a.StatusCode))
	})
	return r
}

// interpret returns what an answer means under the protocol.
func interpret(kind history.Kind, status int, body string) history.Answer {
	switch {
	case status/100 == 2:
		return history.Answer{Outcome: history.OK, Status: history.Done, Value: body}
	case status == http.StatusNotFound && kind == history.Get:
		return history.Answer{Outcome: history.OK, Status: history.Absent}
	case status == http.StatusServiceUnavailable:
		return history.Answer{Outcome: history.Fail}
	}
	return history.Answer{Outcome: history.Unknown}
}

const kibibyte = 1 << 10

// put writes a value. The first of a conversation has the size that the seed has drawn.
func (c *conversation) put() *request {
	if len(c.writes) == 0 {
		return c.putOfSize(c.drawn.firstValueSize)
	}
	return c.putOfSize(0)
}

// putOfSize writes a value of at least that many bytes. Any Raft gets a tenth, since some send their whole log with each heartbeat.
func (c *conversation) putOfSize(size int) *request {
	if c.yieldsSamples {
		return c.sendClientRequest(history.Put, sampleKey, "40")
	}
	if c.AnyRaft {
		size /= 10
	}
	number := len(c.writes) + 1
	mark := markOf(number)
	value := mark + strings.Repeat(".", max(0, size-len(mark)))
	r := c.sendClientRequest(history.Put, fmt.Sprint("key-", number), value)
	c.writes = append(c.writes, &write{request: r, marks: encodings(mark)})
	return r
}

func (c *conversation) get(key string) *request {
	r := c.sendClientRequest(history.Get, key, "")
	if i := slices.IndexFunc(c.writes, func(w *write) bool { return w.key == key }); i >= 0 {
		c.writes[i].reads = append(c.writes[i].reads, r)
	}
	return r
}

// findsKey makes the node lead, and reports whether its store has key.
func (c *conversation) findsKey(key string) bool {
	c.loses = nothing
	c.makeLeader()
	return c.awaitRead(key, c.get(key))
}

// awaitRead reports whether the leader finds key. It repeats read if that fails.
func (c *conversation) awaitRead(key string, read *request) bool {
	c.awaitOrFail("does not answer a read, although its followers acknowledge everything", func(m *call) bool {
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
