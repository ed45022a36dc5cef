package matrix

import (
	"net/http"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/rig"
)

// lostEndCells are for the steps in which a leader that restarts goes on leading.
func lostEndCells() []rig.Cell {
	return forColumns(feature.Without(feature.Failover, clustered), rig.Cell{
		World: rig.Real, Expect: rig.Safe, Run: restoreLeader, Lazy: true,
		Question: "The leader's journal is replaced by an earlier copy, so nothing looks torn: does anybody notice?",
		Checkers: rig.With(rig.With(rig.DurableCheckers(2), rig.ConvergenceCheckers...), check.Witness("refusal")),
	})
}

// restoreLeader takes one write off the leader's log. Then the no-op entry with which the leader
// resumes has that write's position, and all logs are equally long.
func restoreLeader(r *rig.Run) {
	c := r.Cluster()
	r.Load("warm-up", 2, rig.LogFillingWrites(r.Scaled(20)))
	c.AwaitConvergence()
	leader := c.Node(c.Leader)
	backup := readJournal(r, leader.Dir)
	r.Load("one more write", 1, func(w *rig.Worker) { w.Put("precious", "v", nil) })
	c.AwaitConvergence()

	c.Kill()
	r.RecordFault(leader.Name, "its journal is replaced by a copy that lacks the last write")
	for name, contents := range backup {
		r.Must(os.WriteFile(filepath.Join(leader.Dir, name), contents, 0o644))
	}
	c.Restart()

	noticed := r.Until("the leader steps down", func() bool {
		var status struct{ Role, Alarm string }
		return c.GetJSON(c.Leader, "/status", &status) == nil && status.Role != "leader" && status.Alarm != ""
	})
	r.Expect("refusal", noticed == nil, "%s lacks a write that its followers have, and it must stop leading and raise an alarm%s", leader.Name, rig.ErrSuffix(noticed))

	c.Leader = 2
	promoted := r.Send(time.Second, rig.Request{Method: http.MethodPost, Path: "/promote"}, c.Node(c.Leader).Addr)
	r.Expect("refusal", promoted.OK(), "POST /promote at n2 got the answer %s", promoted)
	c.AwaitConvergence()
	r.CheckLiveness(2)
	r.ReadBack("precious")
}
