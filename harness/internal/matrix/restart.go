package matrix

import (
	"net/http"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/cases"
	"zeyrho/harness/internal/rig"
)

// The scenario in this file stops servers gently and starts them again, while clients use them.

func rollingRestart() rig.Scenario {
	checkers := cases.DrainCheckers()
	s := cases.RollingRestartCase()
	s.Cells = append([]rig.Cell{
		{Column: "03", World: rig.Real, Expect: rig.Pass, Run: cases.RestartUnderLoad, Checkers: checkers},
		{Column: "04", World: rig.Real, Expect: rig.Pass, Run: s.Cells[0].Run, Checkers: s.Cells[0].Checkers},
	}, forColumns(clustered, rig.Cell{World: rig.Real, Expect: rig.Pass, Run: rollNodes, Checkers: rig.With(checkers, append(rig.ConvergenceCheckers, check.Durable, rig.Linearizable, check.Versions)...)})...)
	return s
}

// rollNodes asks each node in turn to stop, then restarts it: first the followers, then the leader.
func rollNodes(r *rig.Run) {
	const workers = 4
	c, each := r.Cluster(), r.Scaled(60)
	var faults []rig.Fault
	for i, at := range r.FaultPoints(c.Group.Nodes, workers*each) {
		n, want := i+2, []int{http.StatusTemporaryRedirect}
		if i == c.Group.Nodes-1 {
			n, want = 1, []int{http.StatusNoContent}
		}
		if c.HasFailover() { // we cannot know who leads by then, or whether it has handed over yet
			want = []int{http.StatusNoContent, http.StatusTemporaryRedirect}
		}
		faults = append(faults, rig.Fault{At: at, Node: rig.NodeName(n), Text: "SIGTERM in the middle of requests, and restart", Do: func() {
			cases.RestartGently(r, c.Node(n), func() { c.Start(n) }, want...)
		}})
	}
	r.Load("faults", workers, rig.MixedOps(each, rig.Keys(4)), faults...)
	r.CheckRecovery(workers, rig.Keys(4)...)
	cases.CheckUnknownOutcomes(r, workers)
}
