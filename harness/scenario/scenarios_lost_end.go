package scenario

import (
	"net/http"
	"os"
	"path/filepath"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/feature"
)

// lostEndCells are for the steps in which a leader that restarts goes on leading.
func lostEndCells() []Cell {
	return forColumns(feature.Without(feature.Failover, clustered), Cell{
		World: Real, Expect: Safe, Run: restoreLeader, Lazy: true,
		Question: "The leader's journal is replaced by an earlier copy, so nothing looks torn: does anybody notice?",
		Checkers: with(with(durableCheckers(2), convergenceCheckers...), check.Witness("refusal")),
	})
}

// restoreLeader takes one write off the leader's log. Then the no-op entry with which the leader
// resumes has that write's position, and all logs are equally long.
func restoreLeader(r *Run) {
	c := r.cluster()
	r.load("warm-up", 2, logFillingWrites(r.scaled(20)))
	c.awaitConvergence()
	leader := c.node(c.leader)
	backup := r.readJournal(leader.dir)
	r.load("one more write", 1, func(w *worker) { w.put("precious", "v", nil) })
	c.awaitConvergence()

	c.kill()
	r.recordFault(leader.name, "its journal is replaced by a copy that lacks the last write")
	for name, contents := range backup {
		r.must(os.WriteFile(filepath.Join(leader.dir, name), contents, 0o644))
	}
	c.restart()

	noticed := r.until("the leader steps down", func() bool {
		var status struct{ Role, Alarm string }
		return c.getJSON(c.leader, "/status", &status) == nil && status.Role != "leader" && status.Alarm != ""
	})
	r.expect("refusal", noticed == nil, "%s lacks a write that its followers have, and it must stop leading and raise an alarm%s", leader.name, errSuffix(noticed))

	c.leader = 2
	promoted := r.send(time.Second, httpRequest{method: http.MethodPost, path: "/promote"}, c.node(c.leader).addr)
	r.expect("refusal", promoted.ok(), "POST /promote at n2 got the answer %s", promoted)
	c.awaitConvergence()
	r.checkLiveness(2)
	r.readBack("precious")
}
