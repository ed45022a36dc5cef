package testbed

import (
	"slices"
	"strings"
	"sync/atomic"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/util/slicesx"
)

// network is what the narrative calls the links between the nodes.
const network = "network"

// Split lets nodes reach each other only if they are on the same side. A node on no side reaches nobody.
func (s *Script) Split(g *Group, sides ...[]int) {
	g.processes.SetLinks(func(from, to int) bool {
		return slices.ContainsFunc(sides, func(side []int) bool { return slices.Contains(side, from) && slices.Contains(side, to) })
	})
	names := slicesx.Map(sides, func(side []int) string { return g.NameOf(slices.Sorted(slices.Values(side))...) })
	for _, node := range g.Except(slices.Concat(sides...)...) {
		if g.Addr(node) != "" {
			names = append(names, g.NameOf(node))
		}
	}
	s.Note(network, "is split: %s", strings.Join(names, " | "))
}

// Heal lets every node reach every other.
func (s *Script) Heal(g *Group) {
	g.processes.SetLinks(func(int, int) bool { return true })
	s.Note(network, "is healed")
}

// Tap returns the relays between g's nodes, or nil if their messages cannot be read.
func (g *Group) Tap() *wiretap.Network {
	if tap := g.processes.Tap(); tap != nil && tap.MessagesReadable() {
		return tap
	}
	return nil
}

// MembersMayChange must be called before g is first asked to change its members.
func (g *Group) MembersMayChange() {
	if tap := g.processes.Tap(); tap != nil {
		tap.MembersMayChange()
	}
}

// WatchFor overhears the messages that are answered from now on, until another observer is set. It returns a function
// that gives the last of them that fits, or nil.
func WatchFor(tap *wiretap.Network, fits func(*raftwatch.Call, raftwatch.Reply) bool) (last func() *raftwatch.Call) {
	var seen atomic.Pointer[raftwatch.Call]
	tap.SetObserver(func(m *raftwatch.Call, reply raftwatch.Reply) {
		if fits(m, reply) {
			seen.Store(m)
		}
	})
	return seen.Load
}
