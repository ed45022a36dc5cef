package origin_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACopyIsToldFromItsOriginalWithoutStatx(t *testing.T) {
	if exec.CommandContext(t.Context(), "strace", "-o", os.DevNull, "true").Run() != nil {
		t.Skip("needs strace")
	}
	for _, errno := range []string{"ENOSYS", "EPERM"} {
		trace := t.TempDir() + "/trace"
		out, err := exec.CommandContext(t.Context(), "strace", "-f", "--seccomp-bpf", "-o", trace, "-e", "trace=statx", "-e", "inject=statx:error="+errno,
			os.Args[0], "-test.run", "TestOnlyACopyIsRefusedAndOnlyACopyIsRestored/stopped:_(true|tar)").CombinedOutput()
		require.NoError(t, err, "%s", out)

		calls, err := os.ReadFile(trace)
		require.NoError(t, err)
		require.Regexp(t, `stamp-a.*`+errno+`.*INJECTED`, string(calls))
	}
}
