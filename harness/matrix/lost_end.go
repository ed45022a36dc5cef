package matrix

import (
	"net/http"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/workload"
)

// lostEndCells are for the steps in which a leader that restarts goes on leading.
func lostEndCells() []Cell {
	return forColumns(feature.Without(feature.Failover, clustered), Cell{
		World: Real, Expect: Safe, Run: restoreLeader, Lazy: true,
		Asks:     "The leader's journal is replaced by an earlier copy, so nothing looks torn: does anybody notice?",
		Checkers: workload.With(workload.With(workload.DurableCheckers(2), convergenceCheckers...), check.Witness("refusal")),
	})
}

// restoreLeader takes one write off the leader's log. Then the no-op entry with which the leader
// resumes has that write's position, and all logs are equally long.
func restoreLeader(r *rig.Run) {
	c := r.Cluster()
	r.Load("warm-up", 2, workload.LogFillingWrites(r.Scaled(20)))
	awaitConvergence(c)
	leader := c.Node(c.Leader)
	backup := readJournal(r, leader.Dir)
	r.Load("one more write", 1, func(w *rig.Worker) { w.Put("precious", "v", nil) })
	awaitConvergence(c)

	c.Kill()
	r.RecordFault(leader.Name, "its journal is replaced by a copy that lacks the last write")
	for name, contents := range backup {
		r.Must(os.WriteFile(filepath.Join(leader.Dir, name), contents, 0o644))
	}
	c.Restart()

	noticed := r.Until("the leader steps down", func() bool {
		var status struct{ Role, Alarm string }
		return getJSON(c, c.Leader, "/status", &status) == nil && status.Role != "leader" && status.Alarm != ""
	})
	r.ExpectAwaited("refusal", noticed, "%s lacks a write that its followers have, and it must stop leading and raise an alarm%s", leader.Name, describe.ErrorSuffix(noticed))

	c.Leader = 2
	promoted := r.Send(time.Second, curl.Request{Method: http.MethodPost, Path: "/promote"}, c.Node(c.Leader).Addr)
	r.ExpectReply("refusal", promoted, time.Now(), promoted.OK(), "POST /promote at n2 got the answer %s", promoted)
	awaitConvergence(c)
	workload.CheckLiveness(r, 2)
	r.ReadBack("precious")
}
