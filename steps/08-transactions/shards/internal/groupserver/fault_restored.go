//go:build !js

package groupserver

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/wire"
)

// A group that was restored from a backup may have forgotten a move of keys, and only the other groups can tell it so:
// see rebalance/fault_restored_missed.go. The group logs the forgotten move in State.Missed. That field
// stays set until an operator lets the group rejoin, or until a later comparison shows that nothing was missed.

// compare asks the other groups which moves of keys they know of. If this group has missed a move or a phase, compare
// records that in the replicated log. Every node calls compare before serving its first request, and a leader
// keeps calling it.
//
// compare does not wait for groups that do not answer, or else no group could start while another is down. The
// exception is a group that knows it was restored from a backup: see fault_restored_wait.go.
func (s *Store) compare(ctx context.Context) error {
	if s.book == nil {
		return nil
	}
	ctx, cancel := withoutValues(ctx)
	defer cancel()

	others := s.book.States(ctx)
	if err := ctx.Err(); err != nil { // after a cancellation, a missing answer says nothing about a group, so don't compare
		return err
	}
	own, err := s.localState(ctx)
	if err != nil || !own.Joined() {
		return err
	}

	// This first comparison is only a hint, so logIfConfirmed repeats it before logging anything. The states may
	// be stale: a follower may have answered for another group, and this node may be behind too.
	suspected, mayBeDue := rebalance.Compare(own, others)
	if suspected.Withdraw {
		others = s.latestStates(ctx, own, others)
	}
	if mayBeDue {
		if own, err = s.state(ctx); err != nil {
			return err
		}
		if err := s.logIfConfirmed(ctx, suspected, own, others); err != nil {
			return err
		}
	}

	s.compared.Store(true)
	return s.peers.Adopt(own.ShardMap)
}

// logIfConfirmed repeats the comparison of this group's state with the other groups', and logs the resulting entry,
// if there is one. The parameter own is this group's latest state. The parameter suspected is the entry that the
// first comparison produced, perhaps from stale states.
//
// Another group's state is good enough to set State.Missed even if that state is stale, because a phase is never
// undone. But clearing State.Missed needs fresh states: the other group may have heard of the move since it answered.
// The caller fetches fresh states only if the first comparison asked to clear the field. So logIfConfirmed logs an
// entry that clears the field only if the first comparison produced the same entry.
func (s *Store) logIfConfirmed(ctx context.Context, suspected rebalance.Rejoin, own rebalance.State, others []rebalance.State) error {
	entry, due := rebalance.Compare(own, others)
	withdrawsOnOldStates := entry.Withdraw && !reflect.DeepEqual(entry, suspected)
	if !due || withdrawsOnOldStates {
		return nil
	}
	_, err := s.logChange(ctx, entry.Record())
	return err
}

// latestStates fetches a fresh state for each group in the parameter others, from that group's leader. It leaves out
// the groups that do not answer.
func (s *Store) latestStates(ctx context.Context, own rebalance.State, others []rebalance.State) (latest []rebalance.State) {
	for _, other := range others {
		g, hasShare := other.ShardMap.Named(other.Group)
		if !hasShare { // a group that has rejoined can be missing from its own shard map, so take its address from own.Missed
			g, _ = own.Missed.Move.ShardMap.Named(other.Group)
		}
		g.Name = other.Group // g is empty if neither shard map lists the group
		if report, err := s.peers.Fetch(ctx, g, envelope.PathStored); err == nil {
			latest = append(latest, report.State)
		}
	}
	return latest
}

// hasStopped reports whether all nodes of g are known to refuse connections.
func (s *Store) hasStopped(ctx context.Context, g rebalance.Group) bool {
	if s.book == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, stoppedTimeout)
	defer cancel()
	s.book.EnterLogged(g.Name, s.peers.AddressesOf(g).At)
	return s.book.Stopped(ctx, g.Name)
}

// stoppedTimeout is how long hasStopped waits for a group's nodes to refuse its connections.
const stoppedTimeout = 250 * time.Millisecond

// askIfRunning returns a function that fetches a group's report, but fails at once if the group has stopped. The
// operator then learns which group is down, instead of getting a timeout.
func (s *Store) askIfRunning(ctx context.Context) rebalance.Ask {
	return func(g rebalance.Group, withItems bool) (rebalance.Report, error) {
		if s.hasStopped(ctx, g) {
			return rebalance.Report{}, unavailable("group %q is not running", g.Name)
		}
		return s.ask(ctx, g, withItems)
	}
}

// serveRejoin handles POST /rejoin. It makes this group catch up with the moves that it has missed, even if that
// changes its key range. It has the signature of a server.Change handler.
func (s *Store) serveRejoin(ctx context.Context, _ session.Identity, body []byte) (kv.Version, error) {
	const form = `rejoin: it must look like {"group": "b"}, with the name of this group`
	var q envelope.RejoinRequest
	if err := strict.Unmarshal(body, &q, form); err != nil {
		return 0, wire.ParseProblem(err)
	}
	if s.name == "" || q.Group != s.name {
		return 0, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	if err := s.admit(ctx); err != nil {
		return 0, err
	}
	if _, err := s.stateAfterWait(ctx); err != nil {
		return 0, err
	}
	if err := s.compare(ctx); err != nil {
		return 0, err
	}
	var own rebalance.State
	var now kv.Version
	err := s.View(ctx, func(m *machine.Machine) { own, now = rebalance.In(m.Map), m.Map.(wire.Map).KeepSnapshot() })
	if err != nil || own.Warning() == "" {
		return now, err
	}

	entry, err := rebalance.CheckRejoin(own, s.askIfRunning(ctx))
	if err != nil {
		return 0, err
	}
	r, err := s.logChange(ctx, entry.Record())
	// State.Missed records only one problem at a time. If the entry has just cleared it, compare the groups again.
	// There may be a second problem, such as a group that belongs to a different store.
	if err == nil && entry.Withdraw {
		err = s.compare(ctx)
	}
	return r.Version, err
}
