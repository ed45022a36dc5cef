//go:build !js

package groupserver

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"

	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// join makes sure that this group's log holds the group's name and a shard map, and appends them if it does not. The
// group serves no request until join has succeeded.
func (s *Store) join(ctx context.Context) error {
	if s.name == "" || s.joined.Load() {
		return nil
	}

	state, err := s.state(ctx)
	if err == nil && !state.Joined() {
		state, err = s.logShardMap(ctx)
	}
	if err != nil {
		return err
	}
	if state.Group != s.name {
		return misconfigured("this node was started as group %q, but its log belongs to group %q; start it with -group %[2]s", s.name, state.Group)
	}

	if err := s.peers.Adopt(state.ShardMap); err != nil {
		return err
	}
	if s.book != nil {
		s.book.IdentifyStore(state) // must precede s.compare, because another user's nodes answer our polls only if those carry their store's ID
	}
	s.joined.Store(true)
	return nil
}

// logShardMap finds this group's first shard map, logs it and returns the resulting state.
func (s *Store) logShardMap(ctx context.Context) (rebalance.State, error) {
	shardMap, err := s.findShardMap(ctx)
	if err != nil {
		return rebalance.State{}, err
	}
	j := rebalance.Join{Group: s.name, ShardMap: shardMap}
	if err := s.checkStrays(ctx, j); err != nil {
		return rebalance.State{}, err
	}

	if _, err := s.Write(ctx, machine.Request{Change: j.Record()}); err != nil {
		return rebalance.State{}, retryable(err)
	}
	state, err := s.state(ctx)
	if err == nil && !state.Joined() {
		err = unavailable("group %q has no shard map yet", s.name)
	}
	return state, err
}

// findShardMap returns the shard map for a group that has none.
//
// The shard map file may differ from the map in the groups' logs. If the file gave this group keys that another
// group's log claims, both groups would serve them. So only the first group logs the file's shard map, which
// creates the store, and the others fetch theirs from the first group. If a group does not answer, the request
// fails, and the next request tries again.
func (s *Store) findShardMap(ctx context.Context) (rebalance.ShardMap, error) {
	file := s.peers.File()
	if file.Groups[0].Name == s.name {
		file.Store = rand.Text()
		return s.latestOfOthers(ctx, file)
	}

	first, err := s.fetchIfSameUser(ctx, file.Groups[0], envelope.PathShardMap)
	if err == nil && first.Joined() {
		return first.ShardMap, nil
	}
	if s.book != nil {
		if err := s.book.CheckUser(file.Groups[0].Name); err != nil {
			return file, misconfigured("group %q has no shard map yet: %v", s.name, err)
		}
	}
	return file, unavailable("group %q has no shard map yet; start group %q, with -group: %v", s.name, file.Groups[0].Name, err)
}

// latestOfOthers runs at the first group, and returns the latest shard map that any other group has, in case the first
// group has lost its disks. If no group has one, it returns the parameter file, the map from the shard map file.
//
// A group that is not running counts as having no shard map; otherwise the first group could not start alone. So starting
// the first group on empty disks while the others are stopped creates a second store. Store.compare detects that later.
func (s *Store) latestOfOthers(ctx context.Context, file rebalance.ShardMap) (rebalance.ShardMap, error) {
	latest, found := file, false
	for _, g := range file.Groups[1:] {
		if s.book != nil && s.book.Stopped(ctx, g.Name) {
			continue
		}
		report, err := s.fetchIfSameUser(ctx, g, envelope.PathStored)
		if err != nil {
			return file, unavailable("group %q has no shard map yet, and group %q may have one: %v", s.name, g.Name, err)
		}
		if report.Joined() && (!found || report.ShardMap.Number > latest.Number) {
			latest, found = report.ShardMap, true
		}
	}
	return latest, nil
}

// fetchIfSameUser asks group g for the report at path, but fails at once if another user's nodes are running at g's
// addresses. Fetch would keep retrying those nodes, and this node's client would time out without learning
// why.
func (s *Store) fetchIfSameUser(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error) {
	if s.book != nil {
		if err := s.book.CheckUser(g.Name); err != nil && !s.book.Stopped(ctx, g.Name) {
			return rebalance.Report{}, err
		}
	}
	return s.peers.Fetch(ctx, g, path)
}

// checkStrays returns an error if this group stores a key that the shard map in j assigns to another group,
// because no client could reach that key once j was logged.
func (s *Store) checkStrays(ctx context.Context, j rebalance.Join) error {
	var key string
	var found bool
	err := s.View(ctx, func(m *machine.Machine) {
		if !rebalance.In(m.Map).Joined() { // skip the check if a concurrent request has already logged a shard map
			key, found = m.Map.(*rebalance.Map).Stray(j)
		}
	})
	if err != nil || !found {
		return err
	}
	return misconfigured("group %q has the key %.80q, which the shard map gives to group %q. Start all groups with the map that they had, and use \"move\"; or start these nodes without -group, copy such keys and delete them here",
		s.name, key, j.ShardMap.Owner(key).Name)
}

// misconfigured returns the 500 error of a node that cannot serve until an operator corrects its flags, files
// or directories.
func misconfigured(format string, args ...any) error {
	return server.NewProblem(http.StatusInternalServerError, server.CodeFailed, format, args...)
}

// unavailable returns a 503 error, which makes the client retry. Format another group's error with %v, not %w:
// that error's HTTP status describes our request to that group, and must not become the status of our client's request.
func unavailable(format string, args ...any) error {
	return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "%s", fmt.Sprintf(format, args...))
}
