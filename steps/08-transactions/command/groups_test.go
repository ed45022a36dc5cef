package command

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/steps/08-transactions/partition"
)

func TestByDefaultTwoGroupsShareThisMachineAndPartAtM(t *testing.T) {
	for name, want := range map[string]lab.Config{
		"a": {Dir: "data-a", Port: 7108, Known: true, Load: ""},
		"b": {Dir: "data-b", Port: 7118, Known: true, Load: "m"},
	} {
		g, c := &groupFlags{self: name}, lab.Config{Dir: "data"}
		require.NoError(t, g.place(&c))
		require.Equal(t, want, c)
		require.Equal(t, partition.Two, g.all, "each shell knows both groups")
	}

	alone := lab.Config{Dir: "data", Port: 7008}
	require.NoError(t, new(groupFlags).place(&alone))
	require.Equal(t, lab.Config{Dir: "data", Port: 7008}, alone)
	require.ErrorContains(t, (&groupFlags{self: "c"}).place(&alone), `there is no "c"`)
}
