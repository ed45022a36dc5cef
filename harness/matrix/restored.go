//go:build !nohttp

package matrix

import (
	"fmt"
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

// restoredCells replace a node's files with an earlier copy. Before step 07, a leader that restarts goes on
// leading. Step 07 has two ways to find a leader by itself.
func restoredCells() []Cell {
	checkers := workload.With(workload.DurableCheckers(2), convergenceCheckers...)
	leader := forColumns(feature.Without(feature.Failover, clustered), Cell{
		World: Real, Expect: Safe, Run: restoreLeader, Lazy: true, Checkers: workload.With(checkers, check.Witness("refusal")),
		Asks: "The leader's journal is replaced by an earlier copy, so nothing looks torn: does anybody notice?",
	})
	follower := forColumns(feature.Without(feature.Transactions, feature.Failover.Columns()), Cell{
		World: Real, Expect: Safe, Run: restoreFollower, Checkers: workload.With(checkers, check.Witness("refusal")),
		Asks: "A follower's directory is replaced by an earlier copy, and restored: does it help a node to lead that lacks a write?",
	})
	return append(leader, follower...)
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

// restoreFollower leaves a write on the leader's disk alone, and lets the others try without the leader.
func restoreFollower(r *rig.Run) {
	c := r.Cluster()
	r.Load("warm-up", 2, workload.LogFillingWrites(r.Scaled(20)))
	awaitConvergence(c)
	c.AwaitLeader()
	first, second := c.Followers()
	restored, lagging, leader := c.Node(first), c.Node(second), c.Node(c.Leader)

	backup := restored.Dir + "-copy"
	r.Must(os.CopyFS(backup, os.DirFS(restored.Dir)))
	lagging.Kill()
	r.Load("one more write", 1, func(w *rig.Worker) { w.Put("precious", "v", nil) })

	leader.Kill()
	restored.KillAsFault("its directory is replaced by a copy that lacks the last write")
	restored.Dir = backup
	refusesToStart(r, 1, "restore", args(restored, "127.0.0.1:0", backup)...)
	restore(r, backup)
	c.Start(first, second)
	r.Await("the two find a leader, or say that they cannot", func() bool {
		var status struct{ Alarm string }
		gaveUp := getJSON(c, first, "/status", &status) == nil && status.Alarm != ""
		return gaveUp || noteLeader(c)
	})

	leader.Start()
	restored.KillAsFault("it gets an empty directory")
	restored.Dir += "-empty"
	restored.Start()
	c.AwaitLeader()
	awaitConvergence(c)
	workload.CheckLiveness(r, 2)
	r.ReadBack("precious")
}

// restore runs the step's command "restore" on a copy.
func restore(r *rig.Run, dir string) {
	said, status, err := runToEnd(r, "", "restore", dir)
	if err == nil && status != 0 {
		err = fmt.Errorf("restore failed: %s", said)
	}
	r.Must(err)
}
