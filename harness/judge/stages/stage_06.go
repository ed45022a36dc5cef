package stages

import (
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

// stage06 returns the tests of stage 06, in the order of the verdict, for a store that has come as far as the stage reached.
func stage06(reached int) Level {
	return Level{"catching up", onCluster(boundedLogTest(), longGoneTest(replacementAt(reached)))}
}

func boundedLogTest() Test {
	return Test{
		Name:     "months-of-writes",
		Asks:     cases.MonthsOfWritesAsks,
		Patience: rig.OpTimeout, Run: writeBeyondLogLimit, NeedsLittleData: true,
		Checkers: []check.Checker{check.Witness("bounds"), workload.AnsweredWithoutFaults},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"bounds": "Periodically write a snapshot of the store and drop the log entries it covers.",
			},
		},
	}
}

// writeBeyondLogLimit writes far more than a node may keep, and checks the disk of every node that runs.
func writeBeyondLogLimit(r *rig.Run) {
	const workers, each, size = 8, 80, 8 << 10
	const live = 4 * size
	const limit = 10*live + 4<<20
	r.Load("warm-up", workers, overwriteKeys(each, size))
	for _, n := range r.Cluster().Running() {
		var used int64
		err := r.Within(2*time.Second, "", func() bool { // it may cut its log in the background
			used = r.SizeOf(n.Dir)
			return used <= limit
		})
		r.ExitIfAborted()
		r.ExpectAwaited("bounds", err, "after %d writes to 4 keys, %s holds %d KiB for %d KiB of data. The limit is 10 times the data plus 4 MiB",
			workers*each, n.Name, used>>10, live>>10)
		if err != nil {
			return
		}
	}
}

func longGoneTest(replace leaderReplacement) Test {
	const sendSnapshot = "If the entries that a follower lacks are no longer in the log, the leader must send its snapshot instead, and the follower must replace both its log and its store."
	return Test{
		Name:     "long-gone",
		Asks:     "A follower comes back after months, when the log has been compacted: does it catch up?",
		Traits:   guide.Traits{TakesLong: true},
		Patience: rig.OpTimeout, Checkers: workload.With(catchUpCheckers(), check.Witness("bounds")), NeedsLittleData: true,
		Run: func(r *rig.Run) {
			catchUpAfterCut(r, replace, func() {
				writeBeyondLogLimit(r)
				draw(r) // not later: a restart would replace the snapshot in the leader's memory with the one on its disk
				inFixture(r, (*fixture.Fixture).FillSnapshot)
			}, func() { writeBeyondLogLimit(r) })
		},
		Hints: guide.Hints{
			ByChecker: map[string]string{
				cause.CatchUpChecker: sendSnapshot,
				"bounds":             "A follower that is down must not stop the leader from compacting its log.",
			},
			WrongData:      sendSnapshot,
			EndsInElection: true,
		},
	}
}

// catchUpAfterCut is catchUp for a follower that is down while fill makes the others cut their logs.
//
// A leader may keep in memory the entries that it has cut from its disk. So if no snapshot is sent, the follower also
// misses refill, unless that is nil, and the others are restarted before it comes back.
func catchUpAfterCut(r *rig.Run, replace leaderReplacement, fill, refill func()) {
	r.Load("warm-up", 1, func(w *rig.Worker) {
		w.Require(w.Put("doomed", w.Value(), nil))
		w.Require(w.Put("doomed-later", w.Value(), nil))
	})
	r.Load("warm-up", 8, overwriteKeys(16, 0)) // so that every node has them in a snapshot of its own
	catchUp(r, replace, func(a absence) bool {
		var first, second transfer
		caughtUp := a.missWrites(first.returnWithRestarts, func() {
			writeOddData(r)
			r.Load("warm-up", 1, func(w *rig.Worker) { w.Require(w.Delete("doomed", nil)) })
			fill()
			writeWithoutSession(r)
		})
		if !caughtUp || refill == nil || !first.lackedSnapshot() {
			return caughtUp
		}

		a.c.Start(a.other)
		caughtUp = a.missWrites(second.returnWithRestarts, func() {
			a.c.AwaitLeader()
			r.Load("warm-up", 1, func(w *rig.Worker) { w.Require(w.Delete("doomed-later", nil)) })
			refill()
			restartAllBut(a.c, a.late)
		})
		if caughtUp && second.lackedSnapshot() {
			recordUntested(r, "the follower caught up without a snapshot, even after the others had been restarted")
		}
		return caughtUp
	})
}

// restartAllBut makes the nodes forget what is only in their memory. The node down stays down.
func restartAllBut(c *rig.Cluster, down int) {
	others := c.Group.Except(down)
	c.R.RecordFault("store", "kill -9, and restart: "+nodeNames(others))
	c.KillAll()
	c.Start(others...)
	c.AwaitLeader()
}

// writeWithoutSession writes a few keys without a session. A follower that applies one of these writes
// twice, because its snapshot held more than it said, gives the key another version than the leader.
func writeWithoutSession(r *rig.Run) {
	c := r.Cluster()
	c.AwaitLeader()
	r.Rec.Phase("faults") // these writes are never retried, so an election may turn one away
	written := false
	for _, key := range workload.Keys(4) {
		if r.PutOnce(rig.OpTimeout, c.Node(c.Leader).Addr, key, "unnumbered "+key) {
			written = true
		} else {
			c.AwaitLeader()
		}
	}
	if !written {
		recordMissedMoment(c.R, "the leader acknowledges a write without a session")
	}
}
