package shards_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// Package catchup asks the map whether a snapshot fits on the disk, so no layer may hide the answer.
func TestTheMapKnowsTheSizeOfItsSnapshot(t *testing.T) {
	require.Implements(t, (*interface{ Bytes() int64 })(nil), rebalance.NewMap(tree.New()))
}
