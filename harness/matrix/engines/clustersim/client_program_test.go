package clustersim_test

import (
	"encoding/json"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/check"
)

func TestWhatProgramsDoIsAFunctionOfThePlan(t *testing.T) {
	for name, column := range map[string]string{"contention": "05", "multi-key": "05", "list-append": "08"} {
		p := draw(t, name, column, 1)
		text, err := json.Marshal(p)
		require.NoError(t, err)
		again, err := clustersim.ReadPlan(text)
		require.NoError(t, err)
		require.Equal(t, said(run(t, p)), said(run(t, again)))
	}
}

func TestARunOfProgramsIsCutDownToTheRoundsThatMatter(t *testing.T) {
	small := clustersim.Shrink(run(t, draw(t, "multi-key", "05", 1)))
	require.Equal(t, "bank", small.Checker)
	rounds := 0
	for _, script := range small.Plan.Work.Script {
		rounds += len(script)
	}
	require.Equal(t, 2, rounds, "somebody moves money, and somebody looks")
	require.Equal(t, said(small), said(run(t, *small.Plan)))
}

// A run may end while clients are still waiting. Their goroutines must not be left behind, because
// cutting a plan down takes hundreds of runs.
func TestNothingIsLeftOfProgramsThatWereUnderWay(t *testing.T) {
	p := draw(t, "multi-key", "05", 1)
	p.Nodes, p.Acks, p.Work.Clients = 1, 1, 5
	p.Faults = []clustersim.Fault{{Kind: clustersim.Pause, Node: "n1", For: -1}}
	p.Times.Live = clustersim.Span(time.Hour)
	before := runtime.NumGoroutine()
	r := run(t, p)
	require.Equal(t, check.Violation, r.Verdict)
	require.Contains(t, r.Reason, "did not end within")
	for range 100_000 { // the goroutine that carried out the run may still be exiting
		if runtime.NumGoroutine() <= before {
			return
		}
		runtime.Gosched()
	}
	require.LessOrEqual(t, runtime.NumGoroutine(), before)
}

func TestWhatNoClientCanDoIsRefused(t *testing.T) {
	for _, plan := range []string{`"multi-key", "work": {"script": [[{"do": "got"}]], `, `"baseline", "work": {"script": [[{"do": "round"}]], `} {
		_, err := clustersim.ReadPlan([]byte(`{"nodes": 1, "acks": 1, "scenario": ` + plan + `"clients": 1, "keys": 1, "rate": 1}}`))
		require.ErrorContains(t, err, "cannot do")
	}
}
