package feature_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/feature"
)

func TestEveryStepHasAColumn(t *testing.T) {
	entries, err := os.ReadDir("../../../steps")
	require.NoError(t, err)
	for _, e := range entries {
		if e.IsDir() && e.Name() != "support" {
			assert.Equal(t, e.Name(), feature.Dir(feature.Step(e.Name())))
		}
	}
}

func TestColumnsAreFoundByWhatTheyCanDo(t *testing.T) {
	assert.Equal(t, []string{"07-controlplane", "07-election", "08"}, feature.Failover.Columns())
	assert.Equal(t, feature.Failover.Columns(), feature.Since("07"))
	assert.Equal(t, []string{"05", "06"}, feature.Without(feature.Failover, feature.Cluster.Columns()))
	assert.True(t, feature.Cluster.NewIn("05"))
	assert.False(t, feature.Cluster.NewIn("06"))
	assert.True(t, feature.Failover.In(feature.YourNodes))
	assert.False(t, feature.Cluster.In(feature.YourServer))
	assert.False(t, feature.Map.In("nonsense"))
	assert.Empty(t, feature.Since(""))
}
