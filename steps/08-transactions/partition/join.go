//go:build !js

package partition

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// askOthersFor is how long a group without a layout waits to hear what the others have.
const askOthersFor = 300 * time.Millisecond

// join returns nil once this group's log holds its name and a layout. Until then it serves nothing.
func (s *Store) join(ctx context.Context) error {
	if s.name == "" || s.joined.Load() {
		return nil
	}

	state, err := s.state(ctx)
	if err == nil && !state.Joined() {
		state, err = s.logLayout(ctx)
	}
	if err != nil {
		return err
	}
	if state.Group != s.name {
		return misconfigured("this node was started as group %q, but its log belongs to group %q; start it with -group %[2]s", s.name, state.Group)
	}

	if err := s.all.adopt(state.Layout); err != nil {
		return err
	}
	s.joined.Store(true)
	return nil
}

// logLayout finds this group's first layout, logs it and returns the resulting state.
func (s *Store) logLayout(ctx context.Context) (rebalance.State, error) {
	layout, err := s.findLayout(ctx)
	if err != nil {
		return rebalance.State{}, err
	}
	j := rebalance.Join{Group: s.name, Layout: layout}
	if err := s.checkStrays(ctx, j); err != nil {
		return rebalance.State{}, err
	}

	if _, err := s.Write(ctx, machine.Request{Change: j.Record()}); err != nil {
		return rebalance.State{}, retryable(err)
	}
	state, err := s.state(ctx)
	if err == nil && !state.Joined() {
		err = unavailable("group %q has no layout yet", s.name)
	}
	return state, err
}

// findLayout returns the layout for a group that has none.
//
// The map's file may be newer than the store. If it gave a new group keys that another group's log
// still claims, both would serve them. So the other groups' word counts first. The file counts only
// for the first group, which thereby founds the store, and for data from before there were layouts.
func (s *Store) findLayout(ctx context.Context) (rebalance.Layout, error) {
	if layout, found := s.askOthers(ctx); found {
		return layout, nil
	}

	file := s.all.file.layout(0)
	if file.Groups[0].Name == s.name {
		return file, nil
	}
	hasData := false
	err := s.Look(ctx, func(m *machine.Machine) { hasData = m.Len() > 0 || len(twophase.Of(m.Map).Open) > 0 })
	if err != nil || hasData {
		return file, err
	}

	first, err := s.all.fetch(ctx, file.Groups[0], pathLayout)
	if err != nil || !first.Joined() {
		return file, unavailable("group %q is new and needs the layout; start group %q, with -group: %v", s.name, file.Groups[0].Name, err)
	}
	return first.Layout, nil
}

// askOthers returns the latest layout that the other groups have, and reports whether any has one.
func (s *Store) askOthers(ctx context.Context) (latest rebalance.Layout, found bool) {
	ctx, cancel := context.WithTimeout(ctx, askOthersFor)
	defer cancel()

	reports := make([]rebalance.Report, len(s.all.file))
	var asking sync.WaitGroup
	for i, g := range s.all.file {
		if g.Name != s.name {
			asking.Go(func() { reports[i], _ = s.all.fetch(ctx, rebalance.Group(g), pathStored) }) // it may not have started yet
		}
	}
	asking.Wait()

	for _, r := range reports {
		if r.Joined() && (!found || r.Layout.Number > latest.Number) {
			latest, found = r.Layout, true
		}
	}
	return latest, found
}

// checkStrays returns an error if j would put a key of this group out of reach.
func (s *Store) checkStrays(ctx context.Context, j rebalance.Join) error {
	var key string
	var found bool
	err := s.Look(ctx, func(m *machine.Machine) {
		if !rebalance.In(m.Map).Joined() { // another request may have been faster
			key, found = m.Map.(*rebalance.Map).Stray(j)
		}
	})
	if err != nil || !found {
		return err
	}
	return misconfigured("group %q has the key %.80q, which the layout gives to group %q. Start all groups with the map that they had, and use \"move\"; or start these nodes without -group, copy such keys and delete them here",
		s.name, key, j.Layout.Owner(key).Name)
}

// misconfigured returns the answer of a node that cannot serve until somebody starts it differently.
func misconfigured(format string, args ...any) error {
	return server.NewProblem(http.StatusInternalServerError, server.CodeFailed, format, args...)
}

// unavailable returns an answer that makes the client retry. Pass another group's error with %v:
// its answer to us is not an answer to our client.
func unavailable(format string, args ...any) error {
	return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "%s", fmt.Sprintf(format, args...))
}
