//go:build !js

package groupserver

import (
	"context"
	"errors"
	"slices"

	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// Peers gives a node the shard map, and lets the node send requests to any group, including the node's own.
//
// The shard map says which group has which keys. Every move of keys produces a new shard map. The initial map
// comes from the shard map file that the node was started with.
type Peers interface {
	// File returns the shard map from the shard map file, with ShardMap.Number set to 0.
	File() rebalance.ShardMap
	// CheckAsFile checks sm by the rules for a shard map file. For example, names and addresses must be unique.
	CheckAsFile(sm rebalance.ShardMap) error
	// AddressesOf returns g with its addresses replaced by those in the shard map file. If the file does not list
	// g, it returns g unchanged.
	AddressesOf(g rebalance.Group) rebalance.Group

	// View returns the groups of the latest shard map that the node has heard of.
	View() View
	// Adopt makes sm the node's shard map, unless the node already has a later one.
	Adopt(sm rebalance.ShardMap) error

	// Fetch asks group g for a report of its sharding state, at the given URL path.
	Fetch(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error)
	// SendPhase asks g to run a phase of a move.
	SendPhase(ctx context.Context, g rebalance.Group, r rebalance.Request) error
}

// Peer pairs a group with a client that sends two-phase commit requests to that group.
type Peer struct {
	Group  rebalance.Group
	Poster coordinator.Poster
}

// View lists the groups of a shard map, in the order of their keys.
type View []Peer

// indexOf returns the index of the group with that name, or -1.
func (v View) indexOf(name string) int {
	return slices.IndexFunc(v, func(p Peer) bool { return p.Group.Name == name })
}

// viewWith returns a View that includes both this group and the named group, if the named group exists. This
// node's shard map might lack either group, because a recent move can have added it. In that case viewWith updates
// the map from the first group, which plans every move and so always has the latest shard map.
func (s *Store) viewWith(ctx context.Context, name string) (View, error) {
	if err := s.join(ctx); err != nil {
		return nil, err
	}
	v := s.peers.View()
	hasBoth := v.indexOf(name) >= 0 && v.indexOf(s.name) >= 0
	if hasBoth || s.name == "" {
		return v, nil
	}

	report, err := s.ask(ctx, v[0].Group, false)
	if err != nil {
		return nil, err
	}
	if latest := report.Move; latest.Number() > 0 { // use the move's new shard map even if the move is unfinished: it already lists the right groups in the right order
		err = s.peers.Adopt(latest.ShardMap)
	}
	return s.peers.View(), err
}

// posterOf returns a client that sends requests of two-phase commit to the named group, which may be this group.
func (s *Store) posterOf(ctx context.Context, name string) (coordinator.Poster, error) {
	v, err := s.viewWith(ctx, name)
	if err != nil {
		return nil, err
	}
	i := v.indexOf(name)
	if i < 0 {
		return nil, errors.New("there is no such group")
	}
	return v[i].Poster, nil
}

// isConfigured reports whether the shard map file has a group with that name.
func (s *Store) isConfigured(name string) bool {
	_, ok := s.peers.File().Named(name)
	return ok
}
