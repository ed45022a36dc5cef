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
		// Give the book the store's ID before s.compare polls the other groups. If another user runs those groups,
		// they answer only polls that carry this ID.
		s.book.IdentifyStore(state)
	}
	s.joined.Store(true)
	return nil
}

// logShardMap gives a new group its initial shard map. It gets the map from findShardMap, appends it to the
// group's log, and returns the group's resulting state.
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

// findShardMap returns the shard map that this group should start with, when its log has none yet.
//
// A group cannot simply use the shard map file, because the file might differ from the map in the other groups'
// logs. Two groups could then serve the same keys. So only the first group in the file takes its map from the
// file, which creates the store. Every other group fetches the map from the first group. If a group does not
// answer, the client's request fails, and the next request tries again.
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

// latestOfOthers is called in the first group when that group has no shard map. Either the store is new, or the
// group has lost its disks. So latestOfOthers asks the other groups, and returns the latest shard map that any of
// them has. If no group has a map, it returns the one passed in.
//
// A group that is not running counts as having no shard map. Otherwise the first group could not start alone. This
// has a cost: if the first group starts on empty disks while the others are stopped, it creates a second store.
// Store.compare detects that later.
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

// fetchIfSameUser asks group g for the report at path, but fails at once if another user's nodes are running at
// g's addresses. Without that check, Peers.Fetch would keep retrying those nodes, and our own client would get a
// timeout instead of the real reason.
func (s *Store) fetchIfSameUser(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error) {
	if s.book != nil {
		if err := s.book.CheckUser(g.Name); err != nil && !s.book.Stopped(ctx, g.Name) {
			return rebalance.Report{}, err
		}
	}
	return s.peers.Fetch(ctx, g, path)
}

// checkStrays returns an error if this group already stores a key that j.ShardMap assigns to another group. If the
// group adopted that shard map, no client could reach the key any more.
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

// misconfigured returns an HTTP 500 error. It is used when the node cannot serve until an operator corrects the
// node's flags, files or directories.
func misconfigured(format string, args ...any) error {
	return server.NewProblem(http.StatusInternalServerError, server.CodeFailed, format, args...)
}

// unavailable returns a 503 error, which makes the client retry.
//
// To include an error from another group, format it with %v, not %w. That error has its own HTTP status, which
// must not be passed on to our client.
func unavailable(format string, args ...any) error {
	return server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "%s", fmt.Sprintf(format, args...))
}
