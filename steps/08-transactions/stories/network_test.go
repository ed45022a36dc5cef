package stories_test

import (
	"errors"
	"fmt"

	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
)

// request names a kind of request to one group.
type request struct{ do, group string }

// fault is a failure that a script injects into a request, spelt as in the script.
type fault string

const (
	delay      fault = "delay"
	loseAnswer fault = "lose answer to"
	killSender fault = "kill sender after"
)

// network carries the requests of movers and coordinators to the groups, and injects faults. In this file, a
// “move” is one line of a script, not the move of a split point.
type network struct {
	story        *story.Story
	faults       map[request]fault // each fault is injected once
	delayed      map[request]arrival
	senderIsDead bool   // if set, the current script line sends nothing more
	unheard      string // the group whose answer was lost during this line, if any

	sender  string     // who sends the requests of this line
	sent    []exchange // all requests so far, for the pictures
	earlier int        // how many of them were sent by earlier lines
}

// exchange is a request that has been sent, with its sender and the answer that the sender got.
type exchange struct {
	request
	sender, heard string
}

// arrival delivers a request: it logs the request at its group, and returns the group's answer.
type arrival func() (kv.Version, error)

func newNetwork(s *story.Story) *network {
	return &network{story: s, faults: map[request]fault{}, delayed: map[request]arrival{}}
}

// beginMove resets the sender's state at the start of each line of a script.
func (n *network) beginMove() {
	n.senderIsDead, n.unheard = false, ""
	n.sender, n.earlier = "mover", len(n.sent)
}

// as attributes the following requests to sender, until restore is called.
func (n *network) as(sender string) (restore func()) {
	was := n.sender
	n.sender = sender
	return func() { n.sender = was }
}

// send sends r, records the exchange for the pictures, and returns the answer as the sender sees it.
func (n *network) send(r request, arrive arrival) (kv.Version, error) {
	i := len(n.sent)
	n.sent = append(n.sent, exchange{request: r, sender: n.sender})
	v, err := n.carry(r, arrive)
	switch {
	case err == nil:
		n.sent[i].heard = "ok"
	case errors.Is(err, kv.ErrUnknown):
		n.sent[i].heard = "no answer"
	default:
		n.sent[i].heard = "refused"
	}
	return v, err
}

// carry delivers r to its group, and injects the fault that the script has set up for r, if any.
func (n *network) carry(r request, arrive arrival) (kv.Version, error) {
	silence := fmt.Errorf("%s does not answer: %w", r.group, kv.ErrUnknown)
	if n.senderIsDead {
		return 0, silence
	}

	f := n.faults[r]
	delete(n.faults, r)
	if f == delay {
		n.delayed[r] = arrive
		n.story.Show("%s: the %s is delayed", r.group, r.do)
		return 0, silence
	}

	v, err := arrive()
	switch f {
	case loseAnswer:
		n.unheard = r.group
		n.story.Show("%s: its answer is lost", r.group)
		return 0, silence
	case killSender:
		n.story.Show("the sender dies")
		n.senderIsDead = true
		return 0, silence
	default:
		return v, err
	}
}

// deliver lets a delayed request arrive.
func (n *network) deliver(r request) error {
	arrive := n.delayed[r]
	if arrive == nil {
		return fmt.Errorf("no %s is delayed at %s", r.do, r.group)
	}
	delete(n.delayed, r)
	_, _ = arrive() // nobody waits for the answer
	return nil
}
