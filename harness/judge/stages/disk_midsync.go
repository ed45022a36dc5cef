package stages

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/power"
)

// This file ends a follower between a write to its log and the end of that write's sync. It asks what
// the follower does with such a log when it starts.

// midSyncEnds are the ways in which the follower ends, in order. A torn write that stays in the file
// harms only the start after the next, so it comes first. An entry that was never synced is lost only if
// no other sync follows, so it comes last.
var midSyncEnds = []struct {
	how  power.Ending
	text string
}{
	{power.WritesTorn, "the power fails during a sync, and half of the write reaches the disk"},
	{power.WritesBlank, "the power fails during a sync, and the file grows, but gets none of the write"},
	{power.WritesHoled, "the power fails during a sync, and one sector of the write does not reach the disk"},
	{power.PowerStaysOn, "kill -9 during a sync; the power stays on"},
}

// interruptFollower leaves the leader one follower, and ends that during a sync in each of the
// midSyncEnds. Then the power fails everywhere, and the leader is replaced.
func interruptFollower(c *rig.Cluster, replace leaderReplacement, cutsLog bool) {
	r := c.R
	leader, follower, third := findRoles(c)
	cutPower(c.Node(third))

	r.Rec.Phase("faults")
	for i, end := range midSyncEnds {
		if end.how == power.PowerStaysOn && !killAtRename(c, leader+follower-c.Leader) && cutsLog {
			recordUntested(r, "your follower synced no directory in time, so it was not killed while it replaced its log")
		}
		const tries = 3 // the write may meet an election
		wasMidSync := false
		for try := 0; try < tries && !wasMidSync; try++ {
			var acknowledged bool
			wasMidSync, acknowledged = putAndEndMidSync(c, fmt.Sprint("mid-sync-", i+try*len(midSyncEnds)), leader+follower-c.Leader, end.how, end.text)
			if !acknowledged {
				c.AwaitLeader() // a leader may step down while it has no quorum
			}
		}
		if !wasMidSync {
			recordUntested(r, untestedMidSync)
		}
	}

	cutPower(c.Node(follower), c.Node(leader))
	c.Leader = leader
	restartWithoutLeader(c, replace, follower, third)
	if c.Node(leader).Process.Ended() {
		c.Start(leader)
	}
}

// killAtRename has clients write until node i syncs a directory, as it must when it has replaced its log.
// Then it kills the node and starts it again, so the new name is there but not safe. It reports whether
// that moment came. Before stage 06, it never does.
func killAtRename(c *rig.Cluster, i int) (came bool) {
	const workers, each = 8, 20
	r, n := c.R, c.Node(i)
	n.Process.Power.StallAt(power.DirSync)

	var over atomic.Bool
	var writing atomic.Int32
	writing.Store(workers)
	write := func(w *rig.Worker) {
		defer writing.Add(-1)
		for k := 0; k < each && !over.Load(); k++ {
			w.Put(fmt.Sprint("filler-", w.N), w.Value(), nil)
		}
	}
	r.Load("faults", workers, write, rig.Fault{Node: n.Name, Text: "it will be killed if it syncs a directory", Do: func() {
		r.Until("", func() bool { return n.Process.Power.Stalled() || writing.Load() == 0 })
		over.Store(true)
		n.Process.Power.StallAt(0)
		if came = n.Process.Power.Stalled(); came {
			n.Process.Power.EndWith(power.PowerStaysOn)
			n.KillAsFault("kill -9 during the sync of a directory; the power stays on")
			c.Start(i)
		}
	}})
	return came
}

// putAndEndMidSync sends the leader a write, ends node i while it syncs that, and starts it again. It
// reports whether there was such a sync, and whether the write was acknowledged.
func putAndEndMidSync(c *rig.Cluster, key string, i int, how power.Ending, text string) (wasMidSync, acknowledged bool) {
	const size = 1500 // several sectors
	r, n, addr := c.R, c.Node(i), c.Node(c.Leader).Addr
	n.Process.Power.Stall(false)

	var answered atomic.Bool
	var client sync.WaitGroup
	client.Go(func() {
		defer answered.Store(true)
		acknowledged = r.PutOnce(rig.OpTimeout+r.Slack(), addr, key, key+strings.Repeat(".", size))
	})
	r.HoldsWithin(time.Second, func() bool { return answered.Load() || n.Process.Power.Stalled() }) // a store may never sync

	if wasMidSync = n.Process.Power.Stalled(); wasMidSync {
		n.Process.Power.EndWith(how)
		n.KillAsFault(text)
	} else {
		cutPower(n)
	}
	c.Start(i)
	client.Wait()
	return wasMidSync, acknowledged
}
