package program_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/program"
)

func TestHelpListsEveryFlagOnce(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	defer file.Close()
	defer func(stderr *os.File) { os.Stderr = stderr }(os.Stderr)
	os.Stderr = file

	p := program.Program{Flags: func(flags *flag.FlagSet) {
		for _, name := range []string{"batch", "dir", "sync"} {
			flags.String(name, "usual", "")
		}
	}}
	require.Zero(t, p.Run([]string{"-dir", "mine", "-h"}))

	said, err := os.ReadFile(file.Name())
	require.NoError(t, err)
	var listed []string
	for _, m := range regexp.MustCompile(`(?m)^ *(-[\w-]+)`).FindAllStringSubmatch(string(said), -1) {
		listed = append(listed, m[1])
	}
	want := []string{"-allow-host", "-batch", "-connect", "-connections", "-dir", "-inflight", "-listen", "-serve", "-sync", "-timeout", "-verbose"}
	require.Equal(t, want, listed)
	require.NotContains(t, string(said), "mine", "a value that was given is not the default")
}
