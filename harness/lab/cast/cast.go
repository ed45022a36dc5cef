// Package cast runs the clients of a story, Alice and Bob, deterministically against a store of steps 01 to 04.
//
// Steps 01 to 04 are plain, blocking Go, so each request needs a goroutine. After every move, a Cast
// waits until all goroutines have ended or are blocked, and only then says who has heard what.
// A Pause stops a goroutine in the middle of its work. Time is virtual; see testing/synctest.
package cast

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"zeyrho/harness/lab/story"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/settle"
	"zeyrho/steps/01-map/kv"
)

// Cast is a story with its clients.
type Cast struct {
	*story.Story
	T *testing.T

	outsiders map[string]string // the goroutines that are not the story's to wait for
	waiting   []call            // in the order of their requests
}

// call is a request whose answer has not been told yet.
type call struct {
	client string
	reply  chan reply
}

type reply struct {
	answer string
	err    error
}

// Play plays a story in virtual time.
func Play(t *testing.T, about story.About, plot func(*Cast)) {
	settle.StartCollector()
	synctest.Test(t, func(t *testing.T) {
		s := story.Begin(t, about)
		plot(&Cast{Story: s, T: t, outsiders: settle.Goroutines()})
	})
}

// Ask sends a client's request, and lets it run until it is answered or has to wait. If the client
// was still waiting for an earlier request, it will never hear that answer.
func (c *Cast) Ask(client string, r Request) {
	c.waiting = slices.DeleteFunc(c.waiting, func(w call) bool { return w.client == client })
	w := call{client, make(chan reply, 1)}
	c.waiting = append(c.waiting, w)
	c.Then(client+": "+r.Words, func() {
		go func() {
			answer, err := r.Send(c.T.Context())
			w.reply <- reply{answer, err}
		}()
	})
}

// Then makes a move that is not a request, and tells the answers that follow from it.
func (c *Cast) Then(move string, do func()) {
	c.Move("%s", move)
	do()
	settle.Wait(c.outsiders)
	var still []call
	for _, w := range c.waiting {
		select {
		case r := <-w.reply:
			c.tell(w.client, r)
		default:
			still = append(still, w)
		}
	}
	c.waiting = still
	c.Look()
}

// tell reduces an error to what a client may conclude from it.
func (c *Cast) tell(client string, r reply) {
	switch {
	case errors.Is(r.err, kv.ErrUnknown):
		r.answer = "unknown: it may have happened"
	case errors.Is(r.err, kv.ErrOverloaded):
		r.answer = "error: overloaded"
	case r.err != nil:
		r.answer = "error: the request failed"
	}
	if r.err != nil {
		c.ShowWrapped(r.err.Error())
	}
	c.Answer(client, r.answer)
}

// ShowWrapped is Show for a text that may be too long for one line.
func (c *Cast) ShowWrapped(text string) {
	for _, line := range plain.Wrap(text, 78) {
		c.Show("%s", line)
	}
}

// Sleep lets d of virtual time pass.
func (c *Cast) Sleep(d time.Duration) { time.Sleep(d) }
