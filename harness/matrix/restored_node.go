package matrix

import (
	"os"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/workload"
)

// restoredNodeCells are for the two ways in which step 07 finds a leader by itself.
func restoredNodeCells() []Cell {
	return forColumns(feature.Without(feature.Transactions, feature.Failover.Columns()), Cell{
		World: Real, Expect: Safe, Run: restoreFollower,
		Asks:     "A follower's directory is replaced by an earlier copy: does it help a node to lead that lacks a write?",
		Checkers: workload.With(workload.DurableCheckers(2), convergenceCheckers...),
	})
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
	c.Start(first, second)
	r.Await("the two find a leader, or say that they cannot", func() bool {
		var status struct{ Alarm string }
		gaveUp := getJSON(c, first, "/status", &status) == nil && strings.Contains(status.Alarm, "hears from no leader")
		return gaveUp || noteLeader(c)
	})

	leader.Start()
	c.AwaitLeader()
	awaitConvergence(c)
	workload.CheckLiveness(r, 2)
	r.ReadBack("precious")
}
