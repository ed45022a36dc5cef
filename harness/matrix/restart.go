//go:build !nohttp

package matrix

import (
	"net/http"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/workload"
)

// The scenario in this file stops servers gently and starts them again, while clients use them.

func rollingRestart() Scenario {
	checkers := cases.DrainCheckers()
	return rowOf(cases.RollingRestart(ourDrain()), append([]Cell{
		{Column: "03", World: Real, Expect: Pass, Checkers: checkers},
		{Column: "04", World: Real, Expect: Pass},
	}, forColumns(clustered, Cell{World: Real, Expect: Pass, Run: rollNodes, Checkers: workload.With(checkers, append(convergenceCheckers, check.Durable, workload.Linearizable, check.Versions)...)})...))
}

// ourDrain demands the protocol's own status for a write, and an exit with status 0.
func ourDrain() cases.Drain {
	return cases.Drain{WriteStatuses: []int{http.StatusNoContent}, CheckExit: func(s *rig.Server) {
		exit, err := s.R.AwaitExit(s.Process)
		s.R.ExpectResult("drain", err, err == nil && exit.Code == 0 && exit.Signal == 0, "the server %v%s", exit, describe.ErrorSuffix(err))
	}}
}

// rollNodes asks each node in turn to stop, then restarts it: first the followers, then the leader.
func rollNodes(r *rig.Run) {
	const workers = 4
	c, each := r.Cluster(), r.Scaled(60)
	var faults []rig.Fault
	var restarts []cases.Span
	for i, at := range workload.FaultPoints(r, c.Group.Nodes, workers*each) {
		n, want := i+2, []int{http.StatusTemporaryRedirect}
		if i == c.Group.Nodes-1 {
			n, want = 1, []int{http.StatusNoContent}
		}
		if hasFailover(c.R) { // we cannot know who leads by then, or whether it has handed over yet
			want = []int{http.StatusNoContent, http.StatusTemporaryRedirect}
		}
		faults = append(faults, rig.Fault{At: at, Node: rig.NodeName(n), Text: "SIGTERM in the middle of requests, and restart", Do: func() {
			restarts = append(restarts, ourDrain().Restart(c.Node(n), want...))
		}})
	}
	r.Load("faults", workers, workload.MixedOps(each, workload.Keys(4)), faults...)
	workload.CheckRecovery(r, workers, workload.Keys(4)...)
	cases.CheckUnknownOutcomes(r, workers, restarts)
}
