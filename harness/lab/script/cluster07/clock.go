package cluster07

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
)

const (
	tick           = 10 * time.Millisecond  // how much time passes between two turns of a node that waits
	defaultTimeout = 500 * time.Millisecond // as in store.Config
)

// clock is a node's Env, with a clock that can stop.
type clock struct {
	node.Env
	stoppedAt time.Duration // 0 while it runs
}

// Now implements node.Env.
func (c *clock) Now() time.Duration { return cmp.Or(c.stoppedAt, c.Env.Now()) }

func (w *Cluster) stopClock(_ script.Line, m *script.Member) error {
	if m.Node == nil {
		return fmt.Errorf("%v is down", m.ID)
	}
	c := w.clocks[m.ID]
	c.stoppedAt = c.Now()
	return nil
}

// timeout lets time pass until m asks for votes. The other nodes notice only in their next turn.
func (w *Cluster) timeout(_ script.Line, m *script.Member) error {
	if w.isPlain {
		return w.expireTimer(m)
	}
	if m.Node == nil {
		return fmt.Errorf("%v is down", m.ID)
	}

	const longest = 5 * time.Second
	began, had, term := w.Now, w.requests, m.Term
	hasActed := func() bool { return w.requests != had || m.Node != nil && m.Leads && m.Term != term } // it may win without asking
	w.WithoutHeartbeats(func() {
		for !hasActed() && w.Now-began < longest && m.Node != nil {
			w.Now += tick
			w.Turn(m)
		}
	})
	if !hasActed() {
		return fmt.Errorf("after %v, %v has still not asked for votes", longest, m.ID)
	}
	return nil
}

// outgoing is a node's last module, which sees what the node is about to send.
type outgoing struct {
	cluster *Cluster
	out     *node.Outbox
	voter   *voter
}

// Handle implements node.Module.
func (outgoing) Handle(any) {}

// Tick implements node.Module. In a story it drops the messages of package pace. Those are never shown, so
// "deliver" would seem to do nothing.
func (o outgoing) Tick() {
	if o.cluster.Audience != nil {
		o.voter.explainRefusals()
	}
	for _, m := range o.out.Messages {
		if request, asks := m.Body.(election.RequestVote); asks {
			o.cluster.noteRequest(m.From, request)
		}
	}
	if o.cluster.Audience != nil {
		o.out.Messages = slices.DeleteFunc(o.out.Messages, isPace)
	}
}

// noteRequest counts a request for a vote. In a story, a real candidacy also ends the node's
// fixedJitter. Otherwise, in an election without pre-votes, the quickest node would stay a term
// ahead of the others for ever, even with a log that cannot win.
func (w *Cluster) noteRequest(from node.ID, request election.RequestVote) {
	w.requests++
	if w.Audience != nil && !request.PreVote {
		w.Members[from-1].Random = rand.New(rand.NewPCG(uint64(from), uint64(w.requests)))
	}
}
