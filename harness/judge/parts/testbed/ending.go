package testbed

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/rig/curl"
)

// AtEnd adds look to the ending of the script. It is called once the nodes are back from the power failure, and
// before the network is healed.
func (s *Script) AtEnd(look func()) { s.looks = append(s.looks, look) }

// Running returns the nodes of g that are up.
func (g *Group) Running() []int {
	return slices.DeleteFunc(g.All(), func(node int) bool { return g.Addr(node) == "" })
}

// Store is all groups of a script, taken as one store. It is a fixture.Store.
type Store struct{ *Script }

// Ask sends q to one group after another, until one serves its keys.
func (s Store) Ask(q curl.Request) (a curl.Reply) {
	for _, g := range s.groupsWithKeys() {
		a = s.askGroup(g, q)
		if !a.HasStatus(http.StatusMisdirectedRequest) {
			break
		}
	}
	return a
}

// groupsWithKeys leaves out the shard map and any other store that would answer for every key.
func (s Store) groupsWithKeys() []*Group {
	sharded := slices.DeleteFunc(slices.Clone(s.groups), func(g *Group) bool { return !g.hasVariable("GROUP") })
	if len(sharded) == 0 {
		return s.groups
	}
	return sharded
}

func (s Store) askGroup(g *Group, q curl.Request) curl.Reply {
	a, began := curl.Reply{Err: errors.New("every node is down")}, time.Now()
	s.askWithBackoff(g, g.Running(), s.Limit(), 2, func(node int, patience time.Duration) bool {
		a = s.client.SendWithin(s.ctx, patience+s.lab.Slack(), q, g.Addr(node))
		if a.IsDefinite() {
			g.leader.Store(int64(node))
		}
		return a.IsDefinite()
	})
	a.Waited = time.Since(began)
	return a
}

// Restart kills every running node, and starts it again.
func (s Store) Restart() { s.restartWith(func(g *Group) { s.Kill(g, g.Running()...) }) }

func (s Store) restartWith(kill func(*Group)) {
	running := map[*Group][]int{}
	for _, g := range s.groups {
		running[g] = g.Running()
		kill(g)
	}
	for _, g := range s.groups {
		s.Revive(g, running[g]...)
	}
}

// killLeaderLast gives the leader of a group with members one more write, once the others are down. Wherever its vote
// is needed, it must then lead again, and so show what it has on its disk.
func (s Store) killLeaderLast(g *Group) {
	const timeToAppend = 100 * time.Millisecond
	if g.Members > 0 {
		leader := s.LeaderAmong(g, g.Running())
		followers := slices.DeleteFunc(g.Running(), func(node int) bool { return node == leader })
		if g.Addr(leader) != "" && len(followers) > 0 {
			s.Kill(g, followers...)
			s.AskNode(g, leader, Put("last-words", "x"), timeToAppend)
		}
	}
	s.Kill(g, g.Running()...)
}

// FailPower is Restart as a power failure, followed by the script's own looks. Only then does it heal the network.
func (s Store) FailPower() bool {
	s.lab.FailPowerFromNowOn()
	for _, g := range s.groups {
		g.DelayReplies(0)
		if tap := g.processes.Tap(); tap != nil {
			tap.SetPolicy(nil)
		}
	}
	s.restartWith(s.killLeaderLast)
	for _, look := range s.looks {
		look()
	}
	if s.Over() {
		return false
	}
	for _, g := range s.groups {
		g.processes.SetLinks(func(int, int) bool { return true })
	}
	return true
}
