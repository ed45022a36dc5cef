package raftrules

import (
	"context"
	"net/http"
	"time"

	"zeyrho/harness/judge/program/hang"
	"zeyrho/harness/rig/curl"
)

// awaitPort answers the node's messages until it listens for clients. It may want a quorum first.
func (c *conversation) awaitPort() {
	if curl.Accepts(c.clients) {
		return
	}
	began, done := time.Now(), make(chan error, 1)
	c.tasks.Go(func() { done <- c.node.AwaitPort() })
	for len(done) == 0 {
		c.happensWithin(maxWait, func(*call) bool { return len(done) > 0 })
	}
	if err := <-done; err != nil {
		c.endIfHeldUp(began, time.Now(), "did not start")
		c.failUnrelated("did not start: %v", err)
	}
}

// examineLateNode has a node examined that has not acted in time.
func (c *conversation) examineLateNode() {
	if c.clusterSize == 1 {
		c.node.ExamineSilence(hang.NewProbe(curl.Ping(), c.clients, false), c.rec.History().Events)
		return
	}
	q, _ := c.encodeRequest(c.nodeID%c.clusterSize+1, heartbeat(logStart, 0))
	c.examineWith(q)
}

// examineWith has the node examined with q, a message from a played node.
func (c *conversation) examineWith(q curl.Request) {
	if c.owesReplies() {
		addr := c.nodes
		send := func(ctx context.Context) curl.Reply { return c.client.Send(ctx, q, addr) }
		c.node.ExamineSilence(hang.Probe{Name: q.Method + " " + q.Path, Send: send}, c.rec.History().Events)
	}
}

// owesReplies reports whether the store sends messages like ours, or at least refuses a call that it does not
// know. A store with a protocol of its own may ignore us.
func (c *conversation) owesReplies() bool {
	if c.holdsElections || c.sendsHeartbeats {
		return true
	}
	a := c.client.SendWithin(c.ctx, time.Second, curl.Request{Method: http.MethodPost, Path: "/no-such-call"}, c.nodes)
	return a.Err == nil && a.StatusCode == http.StatusNotFound
}
