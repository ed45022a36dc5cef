package testbed

import (
	"slices"
	"strings"

	"zeyrho/harness/internal/judge/raft/wiretap"
)

// network is what the story calls the links between the nodes.
const network = "network"

// Split lets nodes reach each other only if they are on the same side. A node on no side reaches nobody.
func (s *Script) Split(g *Group, sides ...[]int) {
	g.processes.SetLinks(func(from, to int) bool {
		return slices.ContainsFunc(sides, func(side []int) bool { return slices.Contains(side, from) && slices.Contains(side, to) })
	})
	var names []string
	for _, side := range sides {
		names = append(names, g.NameOf(slices.Sorted(slices.Values(side))...))
	}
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
