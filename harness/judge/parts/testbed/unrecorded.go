package testbed

import "zeyrho/harness/rig/curl"

// Unrecorded keeps the requests of do out of the history. It is for keys that the script itself makes unreadable.
// No other request may be under way.
func (s *Script) Unrecorded(do func()) {
	recording := s.client
	s.client = curl.New()
	defer func() {
		s.client.Close()
		s.client = recording
	}()
	do()
}

// OnEmptyDisks restarts groups without their files, and then calls do, unrecorded. Whatever the history has seen
// is gone after that, so it is only for a script that has found its failure and is looking for a shorter narrative.
func (s *Script) OnEmptyDisks(groups []*Group, do func()) {
	for _, g := range groups {
		s.Kill(g, g.All()...)
		if s.Over() { // it may not have killed them
			return
		}
		for _, node := range g.All() {
			g.processes.Erase(node)
		}
		s.Revive(g, g.All()...)
	}
	s.Unrecorded(func() {
		for _, g := range groups {
			s.AwaitLeader(g)
		}
		s.NewNarrative()
		do()
	})
}
