package script

import "slices"

// AtEnd adds look to what End does once the nodes are back.
func (s *Script) AtEnd(look func()) { s.looks = append(s.looks, look) }

// End follows every story. It heals the network, cuts the power of all running nodes, restarts them, and looks again.
func (s *Script) End() {
	for _, g := range s.groups {
		if s.Over() {
			return
		}
		running := slices.DeleteFunc(g.All(), func(node int) bool { return g.Addr(node) == "" })
		s.Kill(g, running...)
		g.cluster.SetLinks(func(int, int) bool { return true })
		s.Revive(g, running...)
	}
	for _, look := range s.looks {
		look()
	}
}
