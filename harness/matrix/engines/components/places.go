package components

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"testing/synctest"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
)

// smallBody is the largest body that needs no place among the transfers.
const smallBody = 64 << 10

// linger is how long net/http may keep a connection open after its last answer, if the request's
// body never arrived in full. Closing at once could destroy an answer that is still on its way.
const linger = 500 * time.Millisecond

// A visitor is in one of these states.
const (
	silent  = "has sent nothing"
	idle    = "is idle"
	sending = "owes the body of its request"
	inStore = "waits for the store"
	reading = "does not read its answer"
)

// visitor is a connection to a server, and a client that takes its time.
type visitor struct {
	name    string
	conn    net.Conn
	in      *bufio.Reader
	far     *serverEnd
	state   string
	request string // get, put or scan
	size    int    // bytes of the value that goes in or comes out
	place   string // the kind of transfer whose place it holds: "in", "out" or ""
}

// heldStore answers when it gets the size of a value. Every key is the name of a visitor.
type heldStore struct {
	server.Store
	sizes map[string]chan int
}

func (s heldStore) Get(ctx context.Context, key string) (kv.Item, error) {
	select {
	case size := <-s.sizes[key]:
		return kv.Item{Key: key, Value: tooLarge[:size], Version: 1}, nil
	case <-ctx.Done():
		return kv.Item{}, ctx.Err()
	}
}

func (s heldStore) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	_, err := s.Get(ctx, c.Key)
	return kv.Result{Status: kv.Done, Version: 1}, err
}

func (s heldStore) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	it, err := s.Get(ctx, r.Prefix)
	return kv.Page{Items: []kv.Item{it}}, err
}

// crowd is a server with small limits, and its visitors. The clock moves only in waitOut and drain.
type crowd struct {
	*round
	config server.Config
	site   *site
	store  heldStore
	line   []*visitor // the open connections, by their last activity
	came   int
}

const (
	crowdActions = 30
	busy         = "503 overloaded, Retry-After 1"
)

func crowdedServer(r *round) {
	c := &crowd{round: r, store: heldStore{sizes: map[string]chan int{}}, config: server.Config{
		Connections: 2 + r.IntN(5), InFlight: 1 + r.IntN(4), Transfers: 1 + r.IntN(2),
		Timeout: time.Second, Idle: 5 * time.Second, Drain: 700 * time.Millisecond,
	}}
	r.tell("a server for %d connections, %d requests in flight and %d large transfers each way", c.config.Connections, c.config.InFlight, c.config.Transfers)
	for i := range 2 * crowdActions {
		c.store.sizes[fmt.Sprint("c", i)] = make(chan int)
	}
	c.site = serve(c.store, c.config)
	c.config.InFlight = min(c.config.InFlight, c.config.Connections-1)
	for _, end := range []func(){c.waitOut, c.drain} { // a place that was not given back shows the second time
		for range crowdActions {
			if len(c.line) == 0 || r.oneIn(4) {
				c.connect()
			} else {
				c.advance(pick(r, c.line...))
			}
			c.stillOpen()
		}
		end()
	}
}

// where returns the wanted visitors.
func (c *crowd) where(isWanted func(*visitor) bool) []*visitor {
	return slices.DeleteFunc(slices.Clone(c.line), func(v *visitor) bool { return !isWanted(v) })
}

func (c *crowd) inFlight() int { return len(c.those(inStore)) }

// take gives v a place for a large transfer, and reports whether there was one.
func (c *crowd) take(v *visitor, place string) bool {
	if len(c.where(func(v *visitor) bool { return v.place == place })) == c.config.Transfers {
		return false
	}
	v.place = place
	return true
}

func (c *crowd) remove(v *visitor) {
	c.line = slices.DeleteFunc(c.line, func(other *visitor) bool { return other == v })
}

func (c *crowd) stillOpen() {
	synctest.Wait()
	for _, v := range c.line {
		c.need(!v.far.closed.Load(), "the server has closed %s, which %s, although its time is not up and it has not waited longest", v.name, v.state)
	}
}

// closed checks that the server has got rid of these visitors.
func (c *crowd) closed(why string, visitors ...*visitor) {
	for _, v := range visitors {
		synctest.Wait()
		c.need(v.far.closed.Load(), "%s %s, and %s, but the server has not closed it", v.name, v.state, why)
		v.conn.Close()
		c.remove(v)
	}
}

func (c *crowd) connect() {
	v := &visitor{name: fmt.Sprint("c", c.came), state: silent}
	c.came++
	c.tell("%s connects", v.name)
	v.conn, v.far = c.site.connect()
	v.in = bufio.NewReader(v.conn)
	if len(c.line) == c.config.Connections {
		oldest := c.line[slices.IndexFunc(c.line, func(v *visitor) bool { return v.state != inStore })]
		c.closed("has kept a full server waiting longest", oldest)
	}
	c.line = append(c.line, v)
}

// advance lets the next thing happen to v.
func (c *crowd) advance(v *visitor) {
	c.remove(v)
	c.line = append(c.line, v)
	switch v.state {
	case sending:
		c.tell("%s sends its body", v.name)
		c.send(v, tooLarge[:v.size])
		v.place = ""
		c.enter(v)
	case inStore:
		c.finish(v)
	case reading:
		c.tell("%s reads its answer", v.name)
		c.receive(v, map[string]string{"get": `200, ETag "1"`, "put": `204, ETag "1"`, "scan": "200"}[v.request])
	default:
		v.size = pick(c.round, 1, smallBody, smallBody+1, smallBody+1)
		pick(c.round, c.get, c.get, c.put, c.put, c.scan, c.status)(v)
	}
}

func (c *crowd) send(v *visitor, b []byte) {
	v.conn.SetDeadline(time.Now().Add(time.Millisecond))
	_, err := v.conn.Write(b)
	c.must("sending to the server", err)
	synctest.Wait()
}

func (c *crowd) ask(v *visitor, request, line string, length int) {
	v.request = request
	c.tell("%s asks: %s, with a value of %d bytes", v.name, line, v.size)
	c.send(v, fmt.Appendf(nil, "%s HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n", line, length))
}

func (c *crowd) receive(v *visitor, want string) []byte {
	what := fmt.Sprintf("the %s of %s, with %d requests in the store", v.request, v.name, c.inFlight())
	v.conn.SetDeadline(time.Now().Add(time.Millisecond))
	a, err := http.ReadResponse(v.in, nil)
	c.need(err == nil, "%s should be answered with “%s”, but no answer comes: %v", what, want, err)
	body, err := io.ReadAll(a.Body)
	c.must("reading an answer", err)
	c.same(what, sumUp(a, body), want)
	v.state, v.place = idle, ""
	synctest.Wait()
	return body
}

// enter takes a complete request to the store, unless too many are there.
func (c *crowd) enter(v *visitor) {
	if c.inFlight() == c.config.InFlight {
		c.receive(v, busy)
		return
	}
	v.state = inStore
}

func (c *crowd) get(v *visitor) {
	c.ask(v, "get", "GET /kv/"+v.name, 0)
	c.enter(v)
}

func (c *crowd) scan(v *visitor) {
	v.size = pick(c.round, 1, smallBody+1)
	c.ask(v, "scan", "GET /kv?prefix="+v.name, 0)
	if !c.take(v, "out") {
		c.receive(v, busy)
		return
	}
	c.enter(v)
}

// put sends only a header. If that is enough for a refusal, the server must not wait for the body.
// The body follows the refusal, so the server has no reason to linger and must close at once.
func (c *crowd) put(v *visitor) {
	c.ask(v, "put", "PUT /kv/"+v.name, v.size)
	if c.inFlight() < c.config.InFlight && (v.size <= smallBody || c.take(v, "in")) {
		v.state = sending
		return
	}
	c.receive(v, busy)
	c.tell("%s sends its body all the same", v.name)
	c.send(v, tooLarge[:v.size])
	c.closed("has sent the body of a refused request", v)
}

func (c *crowd) hangUp(v *visitor) {
	v.conn.Close()
	c.closed("has hung up", v)
}

func (c *crowd) status(v *visitor) {
	c.ask(v, "status", "GET /status", 0)
	var got struct {
		Connections int
		InFlight    int `json:"in_flight"`
	}
	c.must("reading the status", json.Unmarshal(c.receive(v, "200"), &got))
	c.need(got.Connections == len(c.line) && got.InFlight == c.inFlight(),
		"the server counts %d connections and %d requests in flight, but there are %d and %d", got.Connections, got.InFlight, len(c.line), c.inFlight())
}

// finish lets the store answer.
func (c *crowd) finish(v *visitor) {
	c.tell("the store answers %s", v.name)
	select {
	case c.store.sizes[v.name] <- v.size:
	default:
		c.need(false, "the %s of %s should be in the store, since the server had room for it, but it is not", v.request, v.name)
	}
	synctest.Wait()
	v.state = reading
	switch {
	case v.size <= smallBody:
		v.place = ""
	case v.request == "get" && !c.take(v, "out"):
		c.receive(v, busy)
	}
}

// those returns the visitors that are in a state.
func (c *crowd) those(state string) []*visitor {
	return c.where(func(v *visitor) bool { return v.state == state })
}

func (c *crowd) sleep(d time.Duration) {
	c.tell("%v pass", d)
	time.Sleep(d)
	synctest.Wait()
}

// waitOut lets every timeout run out. None may end early.
func (c *crowd) waitOut() {
	const moment = 10 * time.Millisecond
	c.sleep(c.config.Timeout - moment)
	c.stillOpen()
	c.sleep(2 * moment)
	c.closed("its time is up", c.those(silent)...)
	late := c.those(sending)
	for _, v := range late {
		c.receive(v, "408 slow-request")
	}
	for _, v := range c.those(inStore) {
		c.receive(v, busy)
	}
	c.sleep(linger)
	c.closed("was told that its body is too late", late...)
	c.sleep(2*c.config.Timeout - linger - 2*moment)
	c.stillOpen()
	c.sleep(2 * moment)
	c.closed("the time for all three phases of its request is up", c.those(reading)...)
	c.sleep(c.config.Idle)
	c.closed("has been for longer than the server allows", c.those(idle)...)
}

// drain stops the server. It must refuse new requests and answer the others, if they end in time.
func (c *crowd) drain() {
	c.tell("the server is told to stop")
	c.site.stop()
	synctest.Wait()
	c.need(c.site.Open.Err() != nil, "the server was told to stop, but still listens")
	if all := c.those(idle); len(all) > 0 {
		c.ask(all[0], "get", "GET /kv/a", 0)
		c.receive(all[0], "503 draining, Retry-After 1")
		c.hangUp(all[0])
	}
	c.sleep(300 * time.Millisecond)
	c.closed("the server is stopping", append(c.those(silent), c.those(idle)...)...)
	c.stillOpen()
	for patient := !c.oneIn(4); patient && len(c.line) > 0; {
		v := c.line[0]
		if c.advance(v); v.state == idle {
			c.hangUp(v)
		}
	}
	c.sleep(c.config.Drain)
	c.need(len(c.site.ended) == 1, "the server's time for draining is up, but Run has not returned")
	err := <-c.site.ended
	c.need((err != nil) == (len(c.line) > 0), "the server has stopped with %d requests unanswered, and its error is: %v", len(c.line), err)
	c.closed("the server has stopped", slices.Clone(c.line)...)
	c.sleep(c.config.Timeout) // for the last handlers to notice
}
