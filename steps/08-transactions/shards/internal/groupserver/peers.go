//go:build !js

package groupserver

import (
	"context"
	"errors"
	"slices"

	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// Peers is how a node reaches all groups, including its own.
//
// The shard map says which group has which keys, and every move makes a new one. The first is in the
// file that the node was started with.
type Peers interface {
	// File returns the shard map in that file, with the number 0.
	File() rebalance.ShardMap
	// CheckAsFile returns an error if such a file could not hold sm.
	CheckAsFile(sm rebalance.ShardMap) error
	// AddressesOf returns g with the addresses that the file gives it, if the file names it.
	AddressesOf(g rebalance.Group) rebalance.Group

	// View returns the groups of the latest shard map that the node has heard of.
	View() View
	// Adopt tells the node of the shard map sm. It is ignored if the node has heard of a later one.
	Adopt(sm rebalance.ShardMap) error

	// Fetch asks g for the report at path.
	Fetch(ctx context.Context, g rebalance.Group, path string) (rebalance.Report, error)
	// SendPhase asks g to run a phase of a move.
	SendPhase(ctx context.Context, g rebalance.Group, r rebalance.Request) error
}

// Peer is a group, and the way to send it a part of a transaction.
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

// viewWith returns a shard map that has this group and the group with that name, if there is one.
// A move may have given either group its first keys since this node last heard of a shard map. It
// then asks the first group, which plans every move and so knows the latest.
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
	if latest := report.Move; latest.Number() > 0 { // its groups and their order hold, even if it is unfinished
		err = s.peers.Adopt(latest.ShardMap)
	}
	return s.peers.View(), err
}

// posterOf returns the way to send requests of two-phase commit to the group with that name, which may be this group.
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

// isConfigured reports whether the shard map's file has a group with that name.
func (s *Store) isConfigured(name string) bool {
	_, ok := s.peers.File().Named(name)
	return ok
}
