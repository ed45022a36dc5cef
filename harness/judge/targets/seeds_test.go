package targets

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTypedSeedsReplaceExportedOnes(t *testing.T) {
	for _, c := range []struct{ exportedSeed, exportedSeeds, typed, want string }{
		{"", "", "", ""},
		{"", "", "SEED=010 SEEDS=3", "-seed 10 -seeds 3"},
		{"0", "3", "", "-seed 0 -seeds 3"},
		{"", "20", "SEED=7", "-seed 7"},
		{"7", "", "SEEDS=20", "-seeds 20"},
		{"7", "", "SEED=", ""},
		{"alice", "", "", ""},
	} {
		t.Setenv("SEED", c.exportedSeed)
		t.Setenv("SEEDS", c.exportedSeeds)
		args := strings.Fields(c.typed)
		vars, err := readVariables(args, "SEED", "SEEDS")
		require.NoError(t, err)
		flags, err := seedFlags(vars, args)
		require.NoError(t, err)
		assert.Equal(t, c.want, strings.Join(flags, " "), "%+v", c)
	}
}

func TestABadSeedIsRefusedBeforeTheStoreIsBuilt(t *testing.T) {
	for _, typed := range []string{"SEED=alice", "SEED=-1", "SEED=1.5", "SEED=99999999999999999999", "SEEDS=0", "SEEDS=1-20"} {
		_, err := Runner{}.Judge(t.Context(), "1", []string{typed})
		assert.ErrorContains(t, err, "a whole number", typed)
	}
}
