package partition

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/08-transactions/shards/rebalance"
)

// view is a client's cached copy of the shard map, with a connection to each group. It may be out of date, but
// that does no harm: a group refuses keys that are not its own. A view is immutable.
type view struct {
	number  int    // the number of the move that produced this map; fromFile (-1) until a group has been asked
	store   string // the ID of the store: see rebalance.ShardMap.Store
	groups  Groups
	remotes []Remote // the connection to each group, in the same order as groups
}

// fromFile is the number given to the shard map that a client reads from its file. It is lower than any real
// number, so the first shard map that a group reports replaces it.
const fromFile = -1

// shardMap converts the groups to a rebalance.ShardMap with the given number.
func (all Groups) shardMap(number int) rebalance.ShardMap {
	sm := rebalance.ShardMap{Number: number}
	for _, g := range all {
		sm.Groups = append(sm.Groups, rebalance.Group(g))
	}
	return sm
}

// view returns the latest shard map that c has heard of.
func (c *Client) view() *view { return c.latest.Load() }

// adopt makes sm the client's shard map, unless the client already has the same or a later shard map of the
// same store.
func (c *Client) adopt(sm rebalance.ShardMap) error {
	v := &view{number: sm.Number, store: sm.Store}
	for _, g := range sm.Groups {
		remote, err := c.remote(g)
		if err != nil {
			return err
		}
		share := sm.Share(g.Name)
		v.groups = append(v.groups, Group(g))
		v.remotes = append(v.remotes, &groupRemote{remote, c, v, g, share})
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.view(); old == nil || old.number < v.number || old.store != v.store {
		c.latest.Store(v)
	}
	return nil
}

// addressesOf returns g with its addresses replaced by those in the shard map file, if the file lists g. The file
// is preferred because the addresses in a group's log might be out of date.
func (c *Client) addressesOf(g rebalance.Group) Group {
	if i := c.file.named(g.Name); i >= 0 {
		g.At = c.file[i].At
	}
	return Group(g)
}

// remote returns the connection to group g, and dials if there is none yet.
//
// The cache key is the group's name together with its addresses. The name alone is not enough. Say a move tries to
// add group c with a mistyped address, and is refused. A second attempt, with the right address, must not reuse
// the first connection.
func (c *Client) remote(g rebalance.Group) (Remote, error) {
	to := c.addressesOf(g)
	place := Group{Name: to.Name, At: to.At}

	c.mu.Lock()
	defer c.mu.Unlock()
	if remote, ok := c.dialled[place]; ok {
		return remote, nil
	}

	remote, err := c.dial(to)
	if err != nil {
		return nil, fmt.Errorf("group %s: %w", g.Name, err)
	}
	c.dialled[place] = remote
	return remote, nil
}

// maxFetch limits the size of a report in bytes. It allows for JSON escaping, which can turn one byte of a key
// into six.
var maxFetch = 8 * int64(rebalance.MaxBytes)

// fetcher is a Remote that can be asked for its shard map, as a wire.Client can.
type fetcher interface {
	Fetch(ctx context.Context, path string, limit int64, what any) error
}

// fetch asks group g for a report of its sharding state, at the given URL path.
func (c *Client) fetch(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error) {
	var report rebalance.Report
	remote, err := c.remote(g)
	if err != nil {
		return report, err
	}
	f, ok := remote.(fetcher)
	if !ok {
		return report, fmt.Errorf("group %s: its Remote has no method Fetch: %w", g.Name, errors.ErrUnsupported)
	}

	if err := f.Fetch(ctx, path, maxFetch, &report); err != nil {
		return report, fmt.Errorf("ask group %q for its shard map: %w", g.Name, err)
	}
	if report.Joined() && report.Group != g.Name {
		return report, fmt.Errorf("group %q answers at the addresses of group %q; correct the shard map file", report.Group, g.Name)
	}
	return report, nil
}
