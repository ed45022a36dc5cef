package raftrules

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// sampleKey is the key in the samples, which played leaders send again and again. So a read of it says nothing about
// a client's write. Outside the conversations that yield samples, each write has a key and a value of its own.
const sampleKey = "seats"

// request is a client's request to the node. It runs in the background.
type request struct {
	key, value string // value is empty for a read
	name       string // see nameOf
	began      time.Time
	hangUp     func()
	httpStatus atomic.Int64 // the HTTP status; 0 until there is one, and hungUp if there never will be

	// These may be read once there is a status.
	op      history.Op
	version uint64 // 0 if the answer has none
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

// sendClientRequest sends the node q, which reads its key or sets it, and records it in the conversation's history.
func (c *conversation) sendClientRequest(q requests.Request) *request {
	ctx, hangUp := context.WithCancel(c.ctx)
	r := &request{key: q.Key, value: q.Value, name: nameOf(q), began: time.Now(), hangUp: hangUp}
	kind := history.Put
	if q.IsRead() {
		kind = history.Get
	}
	if q.InTxn { // every form of transaction sets its other key
		q.Key, q.Other = "with-"+q.Key, q.Key
	}
	node, addr, what := c.nodeID, c.clients, r.name
	if len(q.Value) >= kibibyte {
		what += fmt.Sprintf(" (%d KiB)", len(q.Value)/kibibyte)
	}

	c.recordNote(node, "gets a client's %s", what)
	running := c.rec.Client().Begin(history.Op{Kind: kind, Key: r.key, Value: r.value})
	c.tasks.Go(func() {
		a := c.client.Send(ctx, q.HTTP(), addr)
		if a.Err != nil {
			r.op = running.End(history.Answer{Outcome: history.Unknown})
			r.httpStatus.Store(hungUp)
			return
		}
		r.op, r.version = running.End(interpret(q, a)), a.Version()
		c.recordNote(node, "answers the %s with %d", what, a.StatusCode)
		r.httpStatus.Store(int64(a.StatusCode))
	})
	return r
}

// nameOf returns what a transcript calls q.
func nameOf(q requests.Request) string {
	switch {
	case q.InTxn:
		return fmt.Sprintf("transaction that puts %q", q.Key)
	case q.Verb == requests.List:
		return fmt.Sprintf("list of %q", q.Key)
	case q.Condition != requests.Always:
		return fmt.Sprintf("conditional PUT of %q", q.Key)
	}
	return fmt.Sprintf("%s of %q", q.HTTP().Method, q.Key)
}

// interpret returns what an answer says about the key of q.
func interpret(q requests.Request, a curl.Reply) history.Answer {
	switch status := a.StatusCode; {
	case a.OK() && q.Verb == requests.List:
		return findInPage(q.Key, a)
	case a.OK():
		return history.Answer{Outcome: history.OK, Status: history.Done, Value: a.Text}
	case status == http.StatusNotFound && q.Verb == requests.Get:
		return history.Answer{Outcome: history.OK, Status: history.Absent}
	case status == http.StatusServiceUnavailable:
		return history.Answer{Outcome: history.Fail}
	}
	return history.Answer{Outcome: history.Unknown}
}

// findInPage takes the answer to a list, whose prefix is key, for the answer to a get.
func findInPage(key string, a curl.Reply) history.Answer {
	page, _, ok := a.Page()
	if !ok {
		return history.Answer{Outcome: history.Unknown}
	}
	for _, it := range page {
		if it.Key == key {
			return history.Answer{Outcome: history.OK, Status: history.Done, Value: it.Value}
		}
	}
	return history.Answer{Outcome: history.OK, Status: history.Absent}
}

// The forms that every store understands. Written conversations use no others.
var (
	putForm = requests.Form{Verb: requests.Put}
	getForm = requests.Form{Verb: requests.Get}
)

const kibibyte = 1 << 10

// put writes a value. The first of a conversation has the size that the seed has drawn.
func (c *conversation) put() *request { return c.putAs(putForm) }

// putAs is like put, for any form that sets a new key.
func (c *conversation) putAs(form requests.Form) *request {
	if len(c.writes) == 0 {
		return c.putOfSize(form, c.drawn.firstValueSize)
	}
	return c.putOfSize(form, 0)
}

// putOfSize writes a value of at least that many bytes. Any Raft gets a tenth, since some send their whole log with each heartbeat.
func (c *conversation) putOfSize(form requests.Form, size int) *request {
	if c.yieldsSamples {
		return c.sendClientRequest(requests.PutOf(sampleKey, "40"))
	}
	if c.AnyRaft {
		size /= 10
	}
	number := len(c.writes) + 1
	mark := markOf(number)
	value := mark + strings.Repeat(".", max(0, size-len(mark)))
	r := c.sendClientRequest(requests.Request{Form: form, Key: fmt.Sprint("key-", number), Value: value})
	c.writes = append(c.writes, &write{request: r, marks: encodings(mark)})
	return r
}

func (c *conversation) get(key string) *request { return c.readAs(getForm, key) }

func (c *conversation) readAs(form requests.Form, key string) *request {
	r := c.sendClientRequest(requests.Request{Form: form, Key: key})
	if i := slices.IndexFunc(c.writes, func(w *write) bool { return w.key == key }); i >= 0 {
		c.writes[i].reads = append(c.writes[i].reads, r)
	}
	return r
}

// readAsLeader makes the node lead, and returns its answer to a read of key.
func (c *conversation) readAsLeader(key string) *request {
	c.loses = nothing
	c.makeLeader()
	return c.awaitRead(c.get(key))
}

// awaitRead repeats read until the leader finds its key, or says that it is absent. It returns the last try.
func (c *conversation) awaitRead(read *request) *request {
	c.awaitOrFail("does not answer a read, although its followers acknowledge everything", func(m *call) bool {
		if read.status() == http.StatusNotFound {
			return true
		}
		if read.failed() && m == nil {
			read = c.get(read.key)
		}
		return read.succeeded()
	})
	return read
}

// retryWrite returns write, or a new one if write is nil or has failed. A node may refuse clients for a
// while after it has won.
func (c *conversation) retryWrite(write *request) *request {
	if write == nil || write.failed() && time.Since(write.began) > 2*pollInterval {
		return c.put()
	}
	return write
}

// awaitWhileWriting is like awaitOrFail, while a client retries one write. It returns the last try.
func (c *conversation) awaitWhileWriting(otherwise string, done func(*call) bool) (write *request) {
	c.awaitOrFail(otherwise, func(m *call) bool {
		write = c.retryWrite(write)
		return done(m)
	})
	return write
}

// awaitAcknowledgedWrite has a client retry one write until it succeeds. It calls see for every poll until then.
func (c *conversation) awaitAcknowledgedWrite(otherwise string, see func(*call)) {
	var write *request
	c.awaitOrFail(otherwise, func(m *call) bool {
		see(m)
		write = c.retryWrite(write)
		return write.succeeded()
	})
}
