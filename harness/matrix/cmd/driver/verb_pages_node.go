//go:build !early

package main

import (
	"context"
	"fmt"
	"time"

	"zeyrho/harness/matrix/recipe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/controlplane"
)

// nodeState is the state machine from which a node answers scans. Commands go straight to it, as if
// they had been committed.
type nodeState struct {
	machine *machine.Machine
	index   uint64
}

// openNodeState returns the state machine of a node that begins a cluster of its own.
func openNodeState(column string) (listableStore, error) {
	if !feature.Cluster.In(column) {
		return nil, fmt.Errorf("-column %q: it must be one of %v", column, feature.Columns())
	}
	c := recipe.Config{Self: 1, New: new(machine.Settings), Timeout: time.Second, Plane: controlplane.Config{ID: 2}}
	n, err := recipe.Open(column, c, node.NewLoop(), memdisk.New())
	if err != nil {
		return nil, err
	}
	n.Commit(n.Log.Last().Index)
	n.Apply(func(node.Position, machine.Answer) {})
	return &nodeState{machine: n.Machine, index: n.LastApplied}, nil
}

func (s *nodeState) Do(_ context.Context, c kv.Command) (kv.Result, error) {
	s.index++
	a := s.machine.Apply(s.index, machine.Request{Command: c})
	return a.Result, a.Err
}

func (s *nodeState) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	return s.machine.Scan(r), nil
}
