// Package labrpc carries the calls of a course's Raft over a real network.
//
// It stands in for the course's package of that name, and has only what a Raft uses.
package labrpc

import (
	"strings"
	"sync/atomic"
	"time"
)

const (
	pausePerFailure = 20 * time.Millisecond
	longestPause    = time.Second
)

// ClientEnd sends messages to one node.
type ClientEnd struct {
	to   int
	call func(to int, name string, args, reply any) bool

	pausing atomic.Int64 // how many failed calls have not returned yet
}

// Peers returns an end for each node of a cluster of that size. They send through call, which is Host.Call.
func Peers(size int, call func(to int, name string, args, reply any) bool) []*ClientEnd {
	peers := make([]*ClientEnd, size)
	for to := range peers {
		peers[to] = &ClientEnd{to: to, call: call}
	}
	return peers
}

// Call calls a method such as "Raft.RequestVote", and reports whether a reply came.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	name := method[strings.LastIndex(method, ".")+1:]
	if e.call(e.to, name, args, reply) {
		return true
	}
	e.pause()
	return false
}

// pause delays a failure, the longer the more calls are failing. In the course, a call to a dead node takes
// seconds, so a Raft gets away with starting a loop of retries at every heartbeat. A real port refuses at
// once, and those loops would take the whole machine.
func (e *ClientEnd) pause() {
	failing := e.pausing.Add(1)
	defer e.pausing.Add(-1)
	time.Sleep(min(time.Duration(failing)*pausePerFailure, longestPause))
}
