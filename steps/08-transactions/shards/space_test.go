package shards_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// Package catchup calls the map's method Bytes to check that a snapshot fits on the disk, so every wrapper
// must keep that method visible.
func TestTheMapKnowsTheSizeOfItsSnapshot(t *testing.T) {
	require.Implements(t, (*interface{ Bytes() int64 })(nil), rebalance.NewMap(tree.New()))
}
