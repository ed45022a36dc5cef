package stages

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

// The tests in this file cut the power of a reader's store while clients write. Where this machine
// cannot do that, they fall back on disk_cache.go.

func onTheDiskTest() Test {
	return withPowerCuts(Test{
		Name: "on-the-disk",
		Asks: "The power may fail right after the reply: is the write on the disk by then?",
		Hints: guide.Hints{
			ByChecker: map[string]string{
				"synced": "Writing to a file is not enough: call SYNC before you answer, for deletes as well as puts.",
			},
		},
	}, cutServersPower, expectServerSynced)
}

// onTheDisksTest is onTheDiskTest for a cluster. cutsLog says whether the pages have taught its nodes to cut their logs.
func onTheDisksTest(replace leaderReplacement, cutsLog bool) Test {
	return withPowerCuts(Test{
		Name:   "on-the-disks",
		Traits: guide.Traits{TakesLong: true},
		Asks:   "All nodes may lose power right after the reply: is the write on a quorum of disks by then?",
	}, func(r *rig.Run) { cutClustersPower(r, replace, cutsLog) }, expectQuorumSynced)
}

// withPowerCuts returns t, which asks about the disk in the best way that this machine allows.
func withPowerCuts(t Test, cutPower func(*rig.Run), synced func(*rig.Run, history.Op, time.Time)) Test {
	t.Run = func(r *rig.Run) {
		switch best, why := syncVisibility(r); best {
		case syncprobe.Power:
			cutPower(r)
			r.Expect("synced", true, "the clients' reads are left to the checkers")
		case syncprobe.Cache:
			checkSyncedAtAck(r, synced)
		default:
			r.Rec.Event(history.Event{Kind: Absent, Node: string(syncprobe.Blind), Text: why.Error()})
		}
	}
	t.Checkers = []check.Checker{check.Witness("synced"), workload.AnsweredWithoutFaults}
	t.Patience, t.Power = rig.OpTimeout, true
	return t
}

// syncVisibility returns how this run can find a missing sync, and why there is no better way.
func syncVisibility(r *rig.Run) (syncprobe.Method, error) {
	best, why := syncprobe.In(r.Dir)
	a := adapterOf(r)
	if best == syncprobe.Power && a.program.Subreaper == nil {
		return syncprobe.Cache, errors.New("the store has no keeper")
	}
	if best == syncprobe.Power && a.isDisabled(cause.SyscallFilter) {
		why = errors.New("your store does not start while the judge watches its system calls")
		if real.ProbeDirty(r.Dir) != nil {
			return syncprobe.Blind, why
		}
		return syncprobe.Cache, why
	}
	return best, why
}

// recordMissingPowerFailure records an untested part if this run cannot have the power failures that its test needs.
func recordMissingPowerFailure(r *rig.Run) {
	if best, why := syncVisibility(r); best != syncprobe.Power {
		r.Rec.Event(history.Event{Kind: cause.Untested, Code: cause.NoPowerFailure, Text: fmt.Sprintf("power failures cannot be simulated here (%v)", why)})
	}
}

// cutServersPower cuts the power after a lone put and a lone delete, which no later sync can rescue, and
// then several times under load.
func cutServersPower(r *rig.Run) {
	s := r.TheServer()
	restart := func() {
		s.Start()
		r.ReadBack("lone")
	}

	for _, change := range []func(*rig.Worker){
		func(w *rig.Worker) { w.Require(w.Put("lone", w.Value(), nil)) },
		func(w *rig.Worker) { w.Require(w.Delete("lone", nil)) },
	} {
		r.Load("warm-up", 1, change)
		if endIfUnwatched(s) {
			restart()
			r.Load("warm-up", 1, change)
		}
		cutPower(s)
		restart()
	}
	for round := range 3 {
		writeUntilPowerFails(r, round, round == 2, s)
		restart()
	}
}

// cutClustersPower leaves the leader only one follower, so that both must have every acknowledged
// write. After a power failure, it does without that follower; after another, without the leader. Each
// time, only the disk that it relies on stalls first, so that the other may acknowledge more.
// Before that, it ends the follower in the middle of some syncs.
func cutClustersPower(r *rig.Run, replace leaderReplacement, cutsLog bool) {
	c := r.Cluster()
	watchWrites(c)
	interruptFollower(c, replace, cutsLog)

	leader, follower, third := findRoles(c)
	cutPower(c.Node(third))
	writeUntilPowerFails(r, 0, false, c.Node(leader), c.Node(follower))
	readBackWithout(c, follower, third, leader)

	leader, follower, third = findRoles(c)
	cutPower(c.Node(third))
	writeUntilPowerFails(r, 1, true, c.Node(follower), c.Node(leader))
	restartWithoutLeader(c, replace, follower, third)
}

// readBackWithout starts the others after a power failure, and reads everything from them. Only then does it start late.
func readBackWithout(c *rig.Cluster, late int, others ...int) {
	c.R.Note(rig.NodeName(late), "it stays down for now")
	c.Start(others...)
	c.AwaitLeader()
	c.R.ReadBack()
	c.Start(late)
}

// restartWithoutLeader starts the other two nodes after a power failure, and reads everything from them.
func restartWithoutLeader(c *rig.Cluster, replace leaderReplacement, successor, third int) {
	c.R.RecordFault(rig.NodeName(c.Leader), "the leader does not come back, and its disk is out of reach")
	replace(c, successor, third)
	c.AwaitLeader()
	c.R.ReadBack()
}

// endIfUnwatched ends s if a power failure would prove nothing, because it has opened a file with O_DSYNC
// and its writes are not watched yet. It reports whether it did.
func endIfUnwatched(s *rig.Server) bool {
	if s.Process.Power == nil || !s.Process.Power.MissesWrites() {
		return false
	}
	cutPower(s)
	return true
}

// watchWrites restarts the nodes whose writes must be watched and are not.
func watchWrites(c *rig.Cluster) {
	restarted := false
	for i, n := range c.Nodes {
		if endIfUnwatched(n) {
			c.Start(i + 1)
			restarted = true
		}
	}
	if restarted {
		findLeader(c)
	}
}

// writeUntilPowerFails has clients put and delete keys that are new in this round. After a while the disk of
// stalled stalls, and a moment later the power fails there and at the others. If atUnsafeSync is set, it gives
// the store time to replace a file, and stalls the disk as soon as that is unsafe.
func writeUntilPowerFails(r *rig.Run, round int, atUnsafeSync bool, stalled *rig.Server, others ...*rig.Server) {
	const workers, warm, maxWrites = 6, 20, 250
	var failed atomic.Bool
	write := func(w *rig.Worker) {
		for i := 0; !failed.Load() && r.Ctx.Err() == nil; i++ {
			r.ExitIfAborted()
			key := fmt.Sprintf("r%d-w%d-%d", round, w.N, i%8)
			if w.Put(key, w.Value(), nil).Outcome == history.OK && w.Rand.IntN(3) == 0 && !failed.Load() {
				w.Delete(key, nil)
			}
		}
	}

	fail := func() {
		defer failed.Store(true)
		if atUnsafeSync {
			stallDisk(r, true, stalled, maxWrites)
		}
		if !stallDisk(r, false, stalled, 2*warm) {
			recordUntested(r, untestedMidSync)
		}
		r.Sleep(50 * time.Millisecond) // an answer that does not wait for its sync gets out
		failed.Store(true)
		cutPower(append(others, stalled)...)
		r.KillClients() // otherwise they would go on waiting
	}
	r.Load("faults", workers, write, rig.Fault{At: warm + r.Rand.IntN(warm), Node: stalled.Name, Text: "its disk is about to stall in the middle of a sync", Do: fail})
}

const untestedMidSync = "the judge timed out waiting for a sync, so not every power failure came in the middle of one"

// stallDisk tells the disk of s to stall, and reports whether it has before that many operations have ended.
func stallDisk(r *rig.Run, atUnsafeSync bool, s *rig.Server, ops int) bool {
	began := r.Rec.Counts().Ended
	s.Process.Power.Stall(atUnsafeSync)
	r.Within(rig.OpTimeout, "", func() bool { return s.Process.Power.Stalled() || r.Rec.Counts().Ended-began > ops }) // a store may never sync
	return s.Process.Power.Stalled()
}

// cutPower ends the servers. In a test with Power, every end is a power failure.
func cutPower(servers ...*rig.Server) {
	for _, s := range servers {
		s.KillAsFault("the power fails")
	}
}
