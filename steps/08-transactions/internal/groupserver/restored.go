//go:build !js

package groupserver

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/rebalance"
	"zeyrho/steps/08-transactions/wire"
)

// compare asks the other groups how far the moves have got, and logs whatever this group has missed.
// Every node does that before its first request, and a leader keeps doing it. Groups that do not
// answer are not waited for, or no group could start while another is down.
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
	first, due := rebalance.Compare(own, s.withDisbanded(ctx, own, others))
	if first.Withdraw { // those reports may come from followers that are behind
		others = s.withDisbanded(ctx, own, s.askAgain(ctx, own, others))
	}
	if due { // so may this node be
		if own, err = s.state(ctx); err != nil {
			return err
		}
	}
	if r, due := rebalance.Compare(own, others); due && (!r.Withdraw || reflect.DeepEqual(r, first)) {
		if _, err := s.logStep(ctx, r.Record()); err != nil {
			return err
		}
	}

	s.compared.Store(true)
	return s.all.Adopt(own.Layout)
}

// askAgain returns the latest states of the same groups, as far as they answer.
func (s *Store) askAgain(ctx context.Context, own rebalance.State, others []rebalance.State) (latest []rebalance.State) {
	for _, other := range others {
		g, hasShare := other.Layout.Named(other.Group)
		if !hasShare { // it may have lost it by a rejoin, and then only the note has its address
			g, _ = own.Missed.Move.Layout.Named(other.Group)
		}
		g.Name = other.Group // it may have no share
		if report, err := s.all.Fetch(ctx, g, envelope.PathStored); err == nil {
			latest = append(latest, report.State)
		}
	}
	return latest
}

// withDisbanded returns others, and a state that knows of no move for each group that has been disbanded.
//
// A group that was added after a backup has no copy, and is deleted when all the others are restored. It
// will never answer again. So a group counts as disbanded if only this group's note names it, neither a
// layout nor the map's file does, and all its nodes refuse connections.
func (s *Store) withDisbanded(ctx context.Context, own rebalance.State, others []rebalance.State) []rebalance.State {
	noted := own.Missed.Move.Layout
	if own.Missed.Group == "" || noted.Store != own.Layout.Store {
		return others
	}
	named := noted.Groups
	if _, hasShare := noted.Named(own.Missed.Group); !hasShare {
		named = append(slices.Clone(named), rebalance.Group{Name: own.Missed.Group})
	}

	all := slices.Clone(others)
	for _, g := range named {
		knows := func(state rebalance.State) bool {
			_, hasShare := state.Layout.Named(g.Name)
			return hasShare || state.Group == g.Name
		}
		if !s.inFile(g.Name) && !knows(own) && !slices.ContainsFunc(others, knows) && s.hasStopped(ctx, g) {
			all = append(all, rebalance.State{Group: g.Name, Layout: own.Layout})
		}
	}
	return all
}

// hasStopped reports whether all nodes of g are known to refuse connections.
func (s *Store) hasStopped(ctx context.Context, g rebalance.Group) bool {
	if s.book == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, stoppedTimeout)
	defer cancel()
	s.book.Enter(g.Name, s.all.AddressesOf(g).At)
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
		return 0, wire.Refusal(err)
	}
	if s.name == "" || q.Group != s.name {
		return 0, fmt.Errorf("%w %s", kv.ErrInvalid, form)
	}

	if err := s.join(ctx); err != nil {
		return 0, err
	}
	if err := s.compare(ctx); err != nil {
		return 0, err
	}
	var own rebalance.State
	var now kv.Version
	err := s.Look(ctx, func(m *machine.Machine) { own, now = rebalance.In(m.Map), m.Map.(wire.Map).Keep() })
	if err != nil || own.Warning() == "" {
		return now, err
	}

	entry, err := rebalance.CheckRejoin(own, s.askingRunning(ctx))
	if err != nil {
		return 0, err
	}
	r, err := s.logStep(ctx, entry.Record())
	if err == nil && entry.Withdraw { // the note may have hidden another, about a group of another store
		err = s.compare(ctx)
	}
	return r.Version, err
}
