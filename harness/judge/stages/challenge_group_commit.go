package stages

import (
	"fmt"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// On a disk that syncs at once, no write arrives during a sync, and there is nothing to share. So these
// tests make every sync take this long.
const slowSync = 5 * time.Millisecond

func slowDisks(c *rig.Cluster, sync time.Duration) {
	for _, n := range c.Nodes {
		if n.Process.Power != nil {
			n.Process.Power.Slow(sync)
		}
	}
}

// withSyncsCounted is withChallengeScript for a script that is skipped unless the nodes' syncs can be counted.
func withSyncsCounted(t Test, script func(*rig.Cluster), checkers ...check.Checker) Test {
	t.Power = true
	return withChallengeScript(t, func(c *rig.Cluster) {
		if syncCounts(c) == nil {
			skipUncountedSyncs(c)
			return
		}
		script(c)
	}, checkers...)
}

// skipUncountedSyncs skips the test, and says why.
func skipUncountedSyncs(c *rig.Cluster) {
	why := "your store opens a file with O_SYNC or O_DSYNC, so its syncs are not calls that could be counted"
	if best, err := syncVisibility(c.R); best != syncprobe.Power {
		why = err.Error()
	}
	c.R.Rec.Event(history.Event{Kind: Absent, Node: string(syncprobe.Blind), Text: why})
}

func sharedSyncsTest() Test {
	return withSyncsCounted(Test{
		Name:  "shared-syncs",
		Asks:  "64 clients write at once: does every node need at most one sync per four writes?",
		Hints: guide.Hints{Challenge: "While one sync is in progress, other writes arrive. They must be able to queue without the lock, and then share the next sync."},
	}, compareSyncs)
}

// writeCost is what the writes of many clients have cost on the busiest node.
type writeCost struct{ writes, syncs int }

func (c writeCost) String() string {
	return fmt.Sprintf("%.2f", float64(c.syncs)/float64(max(c.writes, 1)))
}

const writerCount, writesEach, writesPerSync = 64, 10, 4

func compareSyncs(c *rig.Cluster) {
	r := c.R
	theirs := measureOnStage08(r, func(c *rig.Cluster) writeCost { return measureConcurrentWrites(c, slowSync) })
	began := time.Now()
	ours := measureConcurrentWrites(c, slowSync)
	if ours.syncs < ours.writes && writesPerSync*ours.syncs > ours.writes {
		// It shares syncs, but its language or this machine may be too slow to take four requests during one.
		ours = measureConcurrentWrites(c, 5*slowSync)
	}
	if ours.syncs < 0 {
		skipUncountedSyncs(c)
		return
	}
	recordMeasurement(r, "syncs per write", ours.String(), theirs.String())

	if ours.writes < writerCount*writesEach/2 {
		recordUnserved(r, began, "no fault is active, but only %d of %d writes were acknowledged", ours.writes, writerCount*writesEach)
		return
	}
	r.Expect(cause.ChallengeChecker, writesPerSync*ours.syncs <= ours.writes, "a node synced %d times for %d writes, and %d are allowed", ours.syncs, ours.writes, ours.writes/writesPerSync)
}

func measureConcurrentWrites(c *rig.Cluster, syncTakes time.Duration) writeCost {
	slowDisks(c, syncTakes)
	before := syncCounts(c)
	var acknowledged atomic.Int64
	keys := workload.Keys(writerCount)
	testbed.AtOnce(writerCount, func(client int) {
		asked := c.Leader
		for i := range writesEach {
			for try := 0; try < 100 && c.R.Ctx.Err() == nil; try++ { // the burst may cost the leader its place
				if c.R.PutOnce(rig.OpTimeout, c.Node(asked).Addr, keys[client], fmt.Sprint(client, "-", i, "-", try)) {
					acknowledged.Add(1)
					break
				}
				asked = c.Group.NextMember(asked)
				c.R.Sleep(20 * time.Millisecond)
			}
		}
	})
	c.R.ExitIfAborted()
	return writeCost{int(acknowledged.Load()), mostSyncsSince(c, before)}
}

func loneClientTest() Test {
	return withChallengeScript(Test{
		Name:  "lone-client",
		Asks:  "A single client writes: is its latency as low as in stage 08?",
		Power: true, // which slows the disks down
		Hints: guide.Hints{Challenge: "Do not wait for a batch to fill. Take whatever is there when the disk is free, even if that is one write."},
	}, compareLatency)
}

// compareLatency measures both stores in turns. Two runs of the same program differ, so a store counts
// as slower only if it loses every round by more than noise.
func compareLatency(c *rig.Cluster) {
	const rounds, noise = 3, 1.25
	var ours, theirs time.Duration
	slower, began := true, time.Now()
	for round := 0; round < rounds && slower; round++ {
		theirs = measureOnStage08(c.R, timeOfWrite)
		ours = timeOfWrite(c)
		slower = float64(ours) > noise*float64(theirs)
	}
	recordMeasurement(c.R, "a lone write takes", milliseconds(ours), milliseconds(theirs))
	c.R.ExpectInTime(cause.ChallengeChecker, began, !slower, "in each of %d rounds, your store took over a quarter longer per write than stage 08", rounds)
}

// timeOfWrite returns the median time that one client waits for a write.
func timeOfWrite(c *rig.Cluster) time.Duration {
	const writes = 40
	slowDisks(c, slowSync)
	findLeader(c)
	var took []time.Duration
	for i := range writes {
		began := time.Now()
		if !c.R.PutOnce(rig.OpTimeout, c.Node(c.Leader).Addr, "seats", fmt.Sprint(i)) {
			c.R.Must(fmt.Errorf("the leader %s did not acknowledge a write, so there is nothing to time", rig.NodeName(c.Leader)))
		}
		took = append(took, time.Since(began))
	}
	return median(took)
}

func syncFirstTest() Test {
	return withSyncsCounted(Test{
		Name:  "sync-first",
		Asks:  "One disk of a bare quorum hangs in a sync, and then the power fails: was any answer sent before that sync finished?",
		Hints: guide.Hints{Challenge: "An entry counts towards the quorum only once the sync that covers it has ended. That holds for the leader's own copy too."},
	}, stallEachDisk, workload.AnsweredWithoutFaults)
}

// stallEachDisk leaves the leader one follower, and stalls first the leader's disk and then the
// follower's. After the power failure, it does without the other of the two.
func stallEachDisk(c *rig.Cluster) {
	r := c.R
	for round := range 2 {
		stalled, other, third := findRoles(c)
		if round == 1 {
			stalled, other = other, stalled
		}
		cutPower(c.Node(third))
		writeUntilPowerFails(r, round, false, c.Node(stalled))
		cutPower(c.Node(other))
		readBackWithout(c, other, third, stalled)
		awaitFollowers(c)
	}
	r.Expect(cause.ChallengeChecker, true, "the clients' reads are left to the checkers")
}
