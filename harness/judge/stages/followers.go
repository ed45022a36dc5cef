package stages

import (
	"errors"
	"fmt"
	"os"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
	"zeyrho/harness/rig/workload"
)

// This file finds out what a follower of the reader's store holds. Nobody can look into a follower, so a test
// leaves the leader no other way to a quorum, and then lets the follower take over.

// A leaderReplacement puts successor in the place of the leader, which is lost for good. The third node is
// down when it is called.
type leaderReplacement func(c *rig.Cluster, successor, third int)

// replacementAt returns how a store that has come as far as a stage gets a new leader.
func replacementAt(stage int) leaderReplacement {
	if stage >= 7 {
		return replaceByElection
	}
	return replaceByHand
}

// replaceByHand is for stores that cannot elect: a new machine gets a copy of the successor's disk.
func replaceByHand(c *rig.Cluster, successor, third int) {
	c.KillAll()
	dir := c.Node(c.Leader).Dir
	c.R.Note(rig.NodeName(c.Leader), "a new machine starts with a copy of %s's directory", rig.NodeName(successor))
	c.R.Must(errors.Join(os.RemoveAll(dir), power.Forget(dir)))
	c.R.Must(os.CopyFS(dir, os.DirFS(c.Node(successor).Dir)))
	if tap(c) != nil {
		tap(c).RecordRestart(c.Leader, true)
	}
	c.Start(successor, third, c.Leader)
}

// replaceByElection leaves it to the other two nodes. The one that is behind asks first.
func replaceByElection(c *rig.Cluster, successor, third int) {
	c.KillAll()
	startWhenAsked(c, nextVote(c, successor, third), 1)
}

// hasQuorum reports whether a leader can commit, and records the answer for checker. The other
// arguments say why it must be able to.
func hasQuorum(c *rig.Cluster, checker, format string, args ...any) bool {
	err := c.WaitForLeader()
	c.R.ExitIfAborted()
	why := fmt.Sprintf(format, args...)
	if err != nil {
		why += "; yet " + err.Error()
	}
	c.R.ExpectAwaited(checker, err, "%s", why)
	return err == nil
}

func catchUpCheckers() []check.Checker {
	return []check.Checker{check.Witness(cause.CatchUpChecker), workload.AnsweredWithoutFaults}
}

// A followerReturn starts a follower that is behind. Its result continues "n2 is back", and may be empty.
type followerReturn func(c *rig.Cluster, late int) (how string)

func returnUndisturbed(c *rig.Cluster, late int) string {
	c.Start(late)
	return ""
}

// absence is a follower that misses writes, and the other follower.
type absence struct {
	c           *rig.Cluster
	late, other int
}

// missWrites takes the late follower down while write runs. Then it brings that follower back in place of the other,
// with comeBack. It reports whether the follower has caught up.
func (a absence) missWrites(comeBack followerReturn, write func()) bool {
	c, late, other := a.c, rig.NodeName(a.late), rig.NodeName(a.other)
	c.Node(a.late).KillAsFault("kill -9")
	write()

	c.R.RecordFault(late, "it is restarted; kill -9 of "+other)
	c.Node(a.other).Kill()
	how := comeBack(c, a.late)
	return hasQuorum(c, cause.CatchUpChecker, "%s is back%s and %s is down, so the leader needs %[1]s for a quorum", late, how, other)
}

// catchUp has a follower miss writes, as plot says, and catch up. In the end, that follower takes over.
func catchUp(r *rig.Run, replace leaderReplacement, plot func(absence) (caughtUp bool)) {
	c := r.Cluster()
	leader, late, other := findRoles(c)
	if !plot(absence{c, late, other}) {
		return
	}
	r.Load("warm-up", 4, workload.MixedOps(30, []string{"more"})) // it may take a snapshot of what it has made of all this

	r.RecordFault(rig.NodeName(leader), "the leader and its disk are destroyed")
	c.Leader = leader
	replace(c, late, other)
	c.AwaitLeader()
	r.ReadBack(workload.Keys(4)...)
}

// overwriteKeys writes four keys in turn, n times in all, with values of at least size bytes.
func overwriteKeys(n, size int) func(*rig.Worker) {
	return func(w *rig.Worker) {
		w.Pad = size
		for i := range n {
			if w.Put(workload.Keys(4)[i%4], w.Value(), nil).Outcome != history.OK {
				return
			}
		}
	}
}
