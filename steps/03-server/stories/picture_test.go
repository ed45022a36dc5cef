package stories_test

import (
	"container/list"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
)

// copies tracks each request and its duplicates on their way through the store, for the story's picture.
type copies struct {
	mu        sync.Mutex
	arrived   int
	inside    []*story.Box
	lostReply string // "" unless the latest reply was lost
}

type copyKey struct{}

// enter records that a request has arrived. Pass the returned context on to the store, so that mayWait
// and atMap can find the request, and call leave once it is answered.
func (c *copies) enter(ctx context.Context) (_ context.Context, leave func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.arrived++
	box := &story.Box{Text: fmt.Sprint("copy ", c.arrived), Note: "has arrived", Style: story.Pending}
	c.inside, c.lostReply = append(c.inside, box), ""
	return context.WithValue(ctx, copyKey{}, box), func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inside = slices.DeleteFunc(c.inside, func(b *story.Box) bool { return b == box })
	}
}

// mayWait labels a request as waiting when it enters the session store. atMap replaces the label as
// soon as the request reaches the map.
func (c *copies) mayWait(ctx context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ctx.Value(copyKey{}).(*story.Box).Note = "is waiting"
}

func (c *copies) atMap(ctx context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if box, ok := ctx.Value(copyKey{}).(*story.Box); ok {
		box.Note, box.Style, box.Hue = "being applied", "", 5
	}
}

func (c *copies) lose(reply string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lostReply = reply
}

// paint draws the requests that are in the server, the session table, the map, and a reply that was lost.
func (s *store) paint(p *story.Picture) {
	const owner = "server"
	s.copies.mu.Lock()
	defer s.copies.mu.Unlock()

	inside := story.Lane{Owner: owner, Name: "requests in flight"}
	for _, box := range s.copies.inside {
		inside.Boxes = append(inside.Boxes, *box)
	}
	keys := story.Lane{Owner: owner, Name: "map"}
	page, _ := s.Scan(context.Background(), kv.Range{}) // that range is valid
	for _, it := range page.Items {
		keys.Boxes = append(keys.Boxes, story.Box{Text: fmt.Sprintf("%s: %s", it.Key, it.Value), Note: fmt.Sprint("version ", it.Version), Hue: 3})
	}
	p.Lanes = []story.Lane{inside, {Owner: owner, Name: "answer slot", Boxes: s.slots()}, keys}
	if reply := s.copies.lostReply; reply != "" {
		p.Messages = []story.Message{{From: owner, To: "Alice", Text: reply, Fate: "lost"}}
	}
}

func (s *store) slots() (boxes []story.Box) {
	for slot := story.Peek[*list.List](s.Store, "table.order").Front(); slot != nil; slot = slot.Next() {
		if number := story.Peek[uint64](slot.Value, "number"); number > 0 {
			answer, _, _ := strings.Cut(cast.Outcome(story.Peek[kv.Result](slot.Value, "result")), ":")
			boxes = append(boxes, story.Box{Text: fmt.Sprint("request ", number), Note: answer, Hue: 1})
		}
	}
	return boxes
}
