//go:build !js

package partition

import (
	"context"

	"zeyrho/steps/08-transactions/shards/internal/groupserver"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/support/program"
)

// Store is the store that a node serves when it belongs to a group. A request for a locked key waits for the
// lock, so clients need not know about two-phase commit.
type Store = groupserver.Store

// maxWaiters is the most requests that can wait at once for keys that are locked, or frozen for a move. Further
// requests are refused. This bounds the memory used by waiting requests, even if a transaction's primary group
// stays unreachable.
var maxWaiters = 128

// Serve lets a node take part in transactions with other groups. The node must have been opened by shards.Open, and
// o must be the result of wire.Serve. The last argument is the name of the node's group, or "" if there is only one group.
func Serve(o program.Opened, all *Client, self string) program.Opened {
	return groupserver.Serve(o, peers{all}, self, maxWaiters)
}

// MarkCopy tells a node that its directory was restored from a backup; o must be the result of Serve. If the node
// becomes leader, its group serves no keys until the group has heard from the other groups.
//
// The node calls the function unmark when it no longer needs to be told about the restore. Until then, the program
// must call MarkCopy each time it starts, before it calls Book.Serve.
func MarkCopy(o program.Opened, unmark func() error) { groupserver.MarkCopy(o, unmark) }

// peers implements groupserver.Peers with a Client, so a node reaches the groups as any client does.
type peers struct{ client *Client }

func (p peers) File() rebalance.ShardMap { return p.client.file.shardMap(0) }

func (peers) CheckAsFile(sm rebalance.ShardMap) error {
	var all Groups
	for _, g := range sm.Groups {
		all = append(all, Group(g))
	}
	return all.checkFields()
}

func (p peers) AddressesOf(g rebalance.Group) rebalance.Group {
	return rebalance.Group(p.client.addressesOf(g))
}

func (p peers) View() groupserver.View {
	v := p.client.view()
	all := make(groupserver.View, len(v.groups))
	for i, g := range v.groups {
		all[i] = groupserver.Peer{Group: rebalance.Group(g), Poster: v.remotes[i]}
	}
	return all
}

func (p peers) Adopt(sm rebalance.ShardMap) error { return p.client.adopt(sm) }

func (p peers) Fetch(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error) {
	return p.client.fetch(ctx, g, path)
}

func (p peers) SendPhase(ctx context.Context, g rebalance.Group, r rebalance.Request) error {
	return p.client.sendPhase(ctx, g, r)
}
