package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/testdir"
)

func TestAnInconclusivePlanIsGivenEveryReason(t *testing.T) {
	first := check.Finding{Checker: "durability", Verdict: check.Inconclusive, Reason: "nobody read"}
	got := driverout.Simulation{Verdict: first.Verdict, Checker: first.Checker, Reason: first.Reason, Findings: []check.Finding{
		first,
		{Checker: "versions", Verdict: check.Pass},
		{Checker: "coverage", Verdict: check.Inconclusive, Reason: "no trigger has fired"},
	}}
	var out strings.Builder
	s := shrinking{plan: "mine.json", column: "05"}
	assert.Equal(t, cmdline.ExitInconclusive, s.tell(&out, got))
	assert.Equal(t, "mine.json on step 05, seed 0: durability: nobody read\nAlso, coverage: no trigger has fired\n", out.String())
}

func TestThePlanInTheManualCanBeRead(t *testing.T) {
	page := testdir.Text(t, "../matrix/engines/clustersim/README.md")
	_, rest, found := strings.Cut(page, "```text\n{")
	require.True(t, found)
	text, _, _ := strings.Cut(rest, "```")
	plan, err := clustersim.ReadPlan([]byte("{" + text))
	require.NoError(t, err)
	assert.NotEmpty(t, plan.Faults)
}

func TestAPlanWithSmallLimitsIsRun(t *testing.T) {
	file := filepath.Join(t.TempDir(), "mine.json")
	const plan = `{"column": "06", "nodes": 3, "acks": 2, "limits": {"catchup.pieceBytes": 7},
		"times": {"faults": "1s", "settle": "1s", "live": "1s"}, "work": {"clients": 2, "keys": 2, "rate": 50, "writes": 50}}`
	require.NoError(t, os.WriteFile(file, []byte(plan), 0o644))

	status, err := runShrink(t.Context(), []string{"-plan", file})
	require.NoError(t, err)
	assert.Equal(t, cmdline.ExitOK, status)
}
