package curl

import (
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"zeyrho/harness/rig/history"
)

// Log writes the requests of a Client into a history, as operations. It is safe for concurrent use.
//
// An answer means the same in every test: 2xx, 404 and 412 settle a request, 503 and any other 4xx say that it
// did not happen, and after anything else it may have. All copies of a session's write are one operation.
type Log struct {
	rec *history.Recorder

	mu       sync.Mutex
	idle     []*history.Client
	numbered map[writeID]*operation
	parts    map[string]map[string]*part // by ID and group
}

// writeID is an Idempotency-Key. It is zero for a request without one.
type writeID struct {
	session    string
	number     int
	atShardMap bool // its sessions may have the same names as a group's
}

// operation is a request, and what is known about all its copies.
type operation struct {
	history.Op
	id     writeID
	client *history.Client
	call   *history.Call

	underWay        int  // copies that wait for their answer
	mayHaveHappened bool // a copy was left unknown
	settled         *Exchange
}

// Exchange is a request and the answer that settled it.
type Exchange struct {
	Request Request
	Reply   Reply
}

// NewLog returns a log that writes to rec.
func NewLog(rec *history.Recorder) *Log {
	return &Log{rec: rec, numbered: map[writeID]*operation{}, parts: map[string]map[string]*part{}}
}

// Recording returns a client like c that writes every request for keys into log.
func (c *Client) Recording(log *Log) *Client {
	copied := *c
	copied.log = log
	return &copied
}

// Recipient is a cluster of a sharded store.
type Recipient struct {
	Group      string
	IsShardMap bool // it coordinates the transactions that it gets
}

// To returns a client like c whose requests are recorded as sent to r.
func (c *Client) To(r Recipient) *Client {
	copied := *c
	copied.to = r
	return &copied
}

// begin records that q is about to be sent. It returns a function that records the answer.
func (l *Log) begin(q Request, to Recipient) (end func(Reply)) {
	if l != nil && q.Path == partPath {
		return l.beginPart(q, to.Group)
	}
	op, isAboutKeys := operationOf(q)
	isAboutTheMap := to.IsShardMap && op.Kind != history.Txn // its own keys are not the store's
	if l == nil || !isAboutKeys || isAboutTheMap {
		return func(Reply) {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()

	op.AcrossGroups = to.IsShardMap
	id := writeIDOf(q)
	id.atShardMap = id.session != "" && to.IsShardMap
	o := l.numbered[id]
	if o == nil {
		o = &operation{Op: op, id: id, client: l.takeClient()}
		o.call = o.client.Begin(op)
	}
	if id != (writeID{}) {
		l.numbered[id] = o
	}
	o.underWay++
	return func(a Reply) { l.end(o, Exchange{q, a}) }
}

func (l *Log) end(o *operation, e Exchange) {
	said := answerTo(o.Op, e.Reply)
	l.mu.Lock()
	defer l.mu.Unlock()
	o.underWay--
	o.mayHaveHappened = o.mayHaveHappened || said.Outcome == history.Unknown
	hasCopies := o.id != writeID{}
	switch {
	case o.settled != nil: // a retry is not a second operation
		return
	case said.Outcome == history.OK:
		o.settled = &e
	case hasCopies && (o.mayHaveHappened || o.underWay > 0): // it stays unknown, unless another copy settles it
		return
	default:
		delete(l.numbered, o.id)
	}
	o.call.End(said)
	l.idle = append(l.idle, o.client)
}

func (l *Log) takeClient() *history.Client {
	if len(l.idle) == 0 {
		return l.rec.Client()
	}
	client := l.idle[0]
	l.idle = l.idle[1:]
	return client
}

// LastWrites returns the last write of each session, if it has been settled. A store must still know those answers.
// It leaves out the sessions of a shard map.
func (l *Log) LastWrites() (all []Exchange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := map[string]*operation{}
	for id, o := range l.numbered {
		if known := last[id.session]; !id.atShardMap && (known == nil || known.id.number < id.number) {
			last[id.session] = o
		}
	}
	for _, session := range slices.Sorted(maps.Keys(last)) {
		if o := last[session]; o.settled != nil {
			all = append(all, *o.settled)
		}
	}
	return all
}

func writeIDOf(q Request) writeID {
	session, text, _ := strings.Cut(q.headers().Get("Idempotency-Key"), "/")
	number, _ := strconv.Atoi(text) // 0 if there is none
	return writeID{session: session, number: number}
}

// AnswerOf translates the response to a put into an answer for the history.
func AnswerOf(status int, etag string) history.Answer {
	version, err := strconv.ParseUint(strings.Trim(etag, `"`), 10, 64)
	switch {
	case status == http.StatusNoContent && err == nil:
		return history.Answer{Outcome: history.OK, Status: history.Done, Version: version}
	case status >= 300:
		return history.Answer{Outcome: history.Fail, Error: http.StatusText(status)}
	}
	return history.Answer{Outcome: history.Unknown, Error: "no answer"}
}
