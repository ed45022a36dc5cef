package clustersim

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/replication"
)

// Client uses the store as a program tells it to. A program is a function:
//
//	func(c *Client) {
//		seen := c.Get("counter")
//		c.Replace(seen, plus(seen, 1))
//	}
//
// Every client calls it again and again; each call is a round. A method returns when the store has
// answered, and the world carries on while it waits.
//
// A program must draw its random numbers from the client and keep nothing from one round to the
// next. That way a seed always gives the same run, and a run that goes wrong can be cut down to the
// rounds that matter.
type Client struct {
	*rand.Rand
	Number, Round int // both count from 0

	client *client
	values int
	txns   int // transactions over several groups
	dies   int // how many of their requests are left until the client dies; 0 means never, -1 that it is dead
	yield  func(begin func(then func())) bool
}

// program returns a scenario's program, or nil if its operations are drawn.
func program(scenario string) func(*Client) {
	s, _ := Find(scenario) // a plan need not belong to a scenario
	return s.Client
}

// Get reads a key.
func (c *Client) Get(key string) history.Op {
	return c.ask(history.Op{Kind: history.Get, Key: key})
}

// Scan reads all keys that begin with prefix.
func (c *Client) Scan(prefix string) history.Op {
	return c.ask(history.Op{Kind: history.Scan, Key: prefix})
}

// Put writes a value, whatever is there.
func (c *Client) Put(key, value string) history.Op {
	return c.ask(history.Op{Kind: history.Put, Key: key, Value: value})
}

// Replace writes a value if nobody has written the key since it was seen.
func (c *Client) Replace(seen history.Op, value string) history.Op {
	return c.ask(history.Op{Kind: history.Put, Key: seen.Key, Value: value, If: &seen.Version})
}

// Delete deletes a key if nobody has written it since it was seen.
func (c *Client) Delete(seen history.Op) history.Op {
	return c.ask(history.Op{Kind: history.Delete, Key: seen.Key, If: &seen.Version})
}

// Value makes up a value that nobody else writes. It is not text: its last byte is not UTF-8.
func (c *Client) Value() string {
	c.values++
	return fmt.Sprintf("%d-%d-%d\xff", c.Number, c.Round, c.values)
}

// Sleep pauses the client for d.
func (c *Client) Sleep(d time.Duration) {
	c.client.w.count("client sleeps", 1)
	c.wait(func(then func()) { c.client.w.after(d, then) })
}

func (c *Client) ask(op history.Op) history.Op {
	c.wait(func(then func()) { c.client.ask(op, replication.Leader, 0, then) })
	if c.client.last.Status == history.Conflict {
		c.client.w.count("conflicts", 1)
	}
	return c.client.last
}

// wait has the world call begin, and resumes the round when begin calls then.
func (c *Client) wait(begin func(then func())) {
	if !c.yield(begin) {
		panic(ended)
	}
}

// ended ends a round that is under way when the run ends.
const ended = "the run has ended"

// round is the operation that calls the program once.
const round = "round"

// play plays a round. The program is a coroutine: while it runs, nothing else does.
func (c *client) play(n int) {
	next, stop := iter.Pull(func(yield func(func(func())) bool) {
		defer func() {
			if why := recover(); why != nil && why != ended {
				panic(fmt.Sprintf("in a program: %v\n%s", why, debug.Stack()))
			}
		}()
		c.ops.pause(n)
		c.ops.program(&Client{Rand: c.ops.rng, Number: c.number, Round: n, client: c, yield: yield})
	})
	c.playing, c.quit = true, stop
	var goOn func()
	goOn = func() {
		if begin, more := next(); more {
			begin(goOn)
			return
		}
		c.playing = false
		c.next()
	}
	goOn()
}
