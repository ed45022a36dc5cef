package gateway

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// hidden is where the keys begin that step 08 keeps for itself.
const hidden = "\xff"

// ExpectOneServer records under the checker "shares" whether no two groups serve any of keys. It
// may be called at any time. If it cannot see all groups at one instant, it records nothing.
func (w *Deployment) ExpectOneServer(keys []string) {
	// A state never comes back. So if two rounds agree, all states held at once between them.
	states, again := w.states(), w.states()
	if states == nil || !reflect.DeepEqual(states, again) {
		return
	}

	for _, key := range keys {
		var servers []string
		for _, s := range states {
			if s.Joined() && s.Serves(twophase.Write(key)) {
				servers = append(servers, s.Group)
			}
		}
		if len(servers) > 1 {
			w.Expect("shares", false, "the groups %q all serve %q", servers, key)
		}
	}
}

// states returns the state of each group, or nil if some group has no leader that answers.
func (w *Deployment) states() []rebalance.State {
	var states []rebalance.State
	for _, g := range w.all {
		if !w.lookAt(g.Name, func(m *rebalance.Map) { states = append(states, m.State) }) {
			return nil
		}
	}
	return states
}

// ExpectSettled records under the checker "shares" whether all moves have ended and left nothing
// behind. No client or mover may be working.
func (w *Deployment) ExpectSettled() {
	var layout rebalance.ShardMap // the first group's, which is the latest
	for i, g := range w.all {
		problem := "has no leader that answers"
		w.lookAt(g.Name, func(m *rebalance.Map) {
			if i == 0 {
				layout = m.State.ShardMap
			}
			problem = unsettled(m, g.Name, layout)
		})
		if problem != "" {
			w.Expect("shares", false, "at rest, group %s %s", g.Name, problem)
			return
		}
	}
	w.Expect("shares", true, "no move is open, and every group has only its own keys")
}

// unsettled describes what a move has left behind in the map of a group, or returns "".
func unsettled(m *rebalance.Map, group string, layout rebalance.ShardMap) string {
	s, share := m.State, layout.Share(group)
	switch {
	case !s.Joined():
		share = rebalance.ShardMap{}.Share(group) // no keys
	case s.Frozen || s.Moving() && group == layout.Groups[0].Name:
		return fmt.Sprintf("is still in move %d, after its %s", s.Move.Number(), s.Phase)
	case s.ShardMap.Share(group) != share:
		return fmt.Sprintf("claims %v, although the layout gives it %v", s.ShardMap.Share(group), share)
	case len(m.InTransit()) > 0:
		return fmt.Sprintf("still has %q in transit", m.InTransit()[0].Key)
	}

	for it := range m.From("") {
		if it.Key < hidden && !share.Holds(it.Key) {
			return fmt.Sprintf("has the key %q, although its key range is %v", it.Key, share)
		}
	}
	return ""
}

// lookAt calls look with the map of a group's leader, past the gateway. It reports whether it did.
func (w *Deployment) lookAt(group string, look func(*rebalance.Map)) bool {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	for _, h := range w.nodesOf(group) {
		leader := h.current().store.(*partition.Store)
		if leader.View(ctx, func(m *machine.Machine) { look(m.Map.(*rebalance.Map)) }) == nil {
			return true
		}
	}
	return false
}
