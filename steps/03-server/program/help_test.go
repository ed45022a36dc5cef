package program

import (
	"flag"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHelpListsEveryFlagOnceAndTheCommonOnesFirst(t *testing.T) {
	var flags flag.FlagSet
	for _, name := range []string{"batch", "connect", "dir", "segment", "serve", "sync"} {
		flags.String(name, "usual", "")
	}
	require.NoError(t, flags.Set("dir", "mine"))

	var out strings.Builder
	Program{Common: []string{"sync", "dir"}}.help(&out, &flags)

	listed := regexp.MustCompile(`-\w+|less common`).FindAllString(out.String(), -1)
	require.Equal(t, []string{"-serve", "-connect", "-sync", "-dir", "less common", "-batch", "-segment"}, listed)
	require.NotContains(t, out.String(), "mine", "a value that was given is not the default")
}
