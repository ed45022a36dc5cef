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

// A group that was restored from a backup may have forgotten a move, and only the other groups can tell
// it so: see rebalance/fault_restored_missed.go. What it learns from them goes into its log as a record,
// State.Missed. The record stays until an operator lets the group rejoin, or until it proves wrong and
// is withdrawn.

// compare asks the other groups how far the moves have got, and logs whatever this group has missed.
// Every node does that before its first request, and a leader keeps doing it. Groups that do not
// answer are not waited for, or no group could start while another is down. Only a copy waits: see
// fault_restored_wait.go.
func (s *Store) compare(ctx context.Context) error {
	if s.book == nil {
		return nil
	}
	ctx, cancel := withoutValues(ctx)
	defer cancel()

	others := s.book.States(ctx)
	if err := ctx.Err(); err != nil { // silence then says nothing about the others
		return err
	}
	own, err := s.localState(ctx)
	if err != nil || !own.Joined() {
		return err
	}

	// Any node may have answered for its group, and followers may be behind. So may this node be.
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

// logIfConfirmed compares again, with this group's latest state, and logs the entry that is due, if any.
//
// An old state of another group is enough to write a record, because a phase that has happened stays so.
// It is not enough to withdraw one: that group may have heard of the move since. And others holds the
// latest states only if the suspected entry was that very withdrawal.
func (s *Store) logIfConfirmed(ctx context.Context, suspected rebalance.Rejoin, own rebalance.State, others []rebalance.State) error {
	entry, due := rebalance.Compare(own, others)
	withdrawsOnOldStates := entry.Withdraw && !reflect.DeepEqual(entry, suspected)
	if !due || withdrawsOnOldStates {
		return nil
	}
	_, err := s.logPhase(ctx, entry.Record())
	return err
}

// latestStates asks the same groups again, this time for their latest states. It leaves out those that
// do not answer.
func (s *Store) latestStates(ctx context.Context, own rebalance.State, others []rebalance.State) (latest []rebalance.State) {
	for _, other := range others {
		g, hasShare := other.ShardMap.Named(other.Group)
		if !hasShare { // it may have lost it by a rejoin, and then only the record has its address
			g, _ = own.Missed.Move.ShardMap.Named(other.Group)
		}
		g.Name = other.Group // it may have no share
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

// stoppedTimeout is how long a node waits to be refused a connection.
const stoppedTimeout = 250 * time.Millisecond

// askingRunning is like asking, but does not wait for a group that has stopped. A person is waiting to hear
// which group that is.
func (s *Store) askingRunning(ctx context.Context) rebalance.Ask {
	return func(g rebalance.Group, withItems bool) (rebalance.Report, error) {
		if s.hasStopped(ctx, g) {
			return rebalance.Report{}, unavailable("group %q is not running", g.Name)
		}
		return s.ask(ctx, g, withItems)
	}
}

// serveRejoin makes this group catch up with what it has missed, although that changes its share. It
// is a server.Change.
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

	entry, err := rebalance.CheckRejoin(own, s.askingRunning(ctx))
	if err != nil {
		return 0, err
	}
	r, err := s.logPhase(ctx, entry.Record())
	if err == nil && entry.Withdraw { // the record may have hidden another, about a group of another store
		err = s.compare(ctx)
	}
	return r.Version, err
}
