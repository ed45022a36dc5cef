//go:build starter

package controlplane

// elects reports whether s would win an election. Only servers for which mayVote returns true can
// vote.
//
// EXERCISE 7.4: this version picks anybody who answers.
func (p *Plane) elects(s *server, mayVote func(*server) bool) bool { return mayVote(s) }
