// Unit tests of our answer to the challenge reads, which TestOurAnswersPassTheirUnitTests runs.

package main

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestReadsLeaveOneMessageAtAPausedFollower(t *testing.T) {
	var waiting, most atomic.Int32
	asked := make(chan struct{}, 1)
	paused := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		most.Store(max(most.Load(), waiting.Add(1)))
		defer waiting.Add(-1)
		select {
		case asked <- struct{}{}:
		default:
		}
		<-t.Context().Done()
	}))
	t.Cleanup(paused.Close)

	n := nodeWith(t)
	elect(n, 1)
	n.peers[0].addr = paused.Listener.Addr().String()
	n.peers[1].addr = answeringAlways(t, Reply{Term: 1, Success: true})
	n.peers[1].matchIndex = n.log.Last().Index
	n.advanceCommitIndex()

	for range 100 {
		if status := n.Execute(Command{Op: "get", Key: "a"}).Status; status != NotFound {
			t.Fatalf("a read got %d, want %d", status, NotFound)
		}
	}
	<-asked
	if got := most.Load(); got != 1 {
		t.Errorf("100 reads left %d messages waiting at the paused follower, want 1", got)
	}
}

// answeringAlways returns the address of a peer that gives this reply to every message.
func answeringAlways(t *testing.T, reply Reply) string {
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(toJSON(reply)) }))
	t.Cleanup(peer.Close)
	return peer.Listener.Addr().String()
}
