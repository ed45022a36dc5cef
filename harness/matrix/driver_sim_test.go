package matrix_test

import (
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/util/testdir"
)

var rewrite = flag.Bool("rewrite", false, "write simulated.jsonl, instead of comparing it")

func TestSimulatedJSONIsUpToDate(t *testing.T) {
	const file = "simulated.jsonl"
	var want strings.Builder
	for _, s := range clustersim.Scenarios() {
		if !s.Stress {
			require.NoError(t, json.NewEncoder(&want).Encode(s.Summary()))
		}
	}
	if *rewrite {
		require.NoError(t, os.WriteFile(file, []byte(want.String()), 0o644))
	}
	require.True(t, testdir.Text(t, file) == want.String(), "%s does not match the simulator's scenarios: run go generate ./harness/matrix", file)
}
