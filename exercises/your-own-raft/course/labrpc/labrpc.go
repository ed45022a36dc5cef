// Package labrpc answers: how does a course's Raft reach its peers on a real network?
//
// It stands in for the course's package of that name, and has only what a Raft uses.
package labrpc

import "strings"

// ClientEnd sends messages to one node.
type ClientEnd struct {
	to   int
	call func(to int, name string, args, reply any) bool
}

// Peers returns an end for each node of a cluster of that size. They send through call, which is Host.Call.
func Peers(size int, call func(to int, name string, args, reply any) bool) []*ClientEnd {
	peers := make([]*ClientEnd, size)
	for to := range peers {
		peers[to] = &ClientEnd{to, call}
	}
	return peers
}

// Call calls a method such as "Raft.RequestVote", and reports whether a reply came.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	name := method[strings.LastIndex(method, ".")+1:]
	return e.call(e.to, name, args, reply)
}
