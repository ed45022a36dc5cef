package scenario

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/yours/power"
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
func (c *cluster) interruptFollower(replace leaderReplacement) {
	r := c.r
	c.findLeader()
	leader := c.leader
	follower, third := c.followers()
	r.cutPower(c.node(third))

	r.rec.Phase("faults")
	for i, end := range midSyncEnds {
		other := leader + follower - c.leader
		if end.how == power.PowerStaysOn {
			c.killAtRename(other)
		}
		if !c.putAndEndMidSync(fmt.Sprint("mid-sync-", i), other, end.how, end.text) {
			c.awaitLeader() // a leader may step down while it has no quorum
		}
	}

	r.cutPower(c.node(follower), c.node(leader))
	c.leader = leader
	c.restartWithoutLeader(replace, follower, third)
	if c.node(leader).server.Ended() {
		c.start(leader)
	}
}

// killAtRename has clients write until node i syncs a directory, as it must when it has replaced its log.
// Then it kills the node and starts it again, so the new name is there but not safe. Before stage 06,
// that moment never comes.
func (c *cluster) killAtRename(i int) {
	const workers, each = 8, 20
	r, n := c.r, c.node(i)
	n.server.Power.StallAt(power.DirSync)

	var over atomic.Bool
	var writing atomic.Int32
	writing.Store(workers)
	write := func(w *worker) {
		defer writing.Add(-1)
		for k := 0; k < each && !over.Load(); k++ {
			w.put(fmt.Sprint("filler-", w.n), w.value(), nil)
		}
	}
	r.load("faults", workers, write, Fault{Node: n.name, Text: "it will be killed if it syncs a directory", Do: func() {
		r.until("", func() bool { return n.server.Power.Stalled() || writing.Load() == 0 })
		over.Store(true)
		n.server.Power.StallAt(0)
		if n.server.Power.Stalled() {
			n.server.Power.EndWith(power.PowerStaysOn)
			r.recordFault(n.name, "kill -9 during the sync of a directory; the power stays on")
			n.kill()
			c.start(i)
		}
	}})
}

// putAndEndMidSync sends the leader a write, ends node i while it syncs that, and starts it again. It
// reports whether the write was acknowledged.
func (c *cluster) putAndEndMidSync(key string, i int, how power.Ending, text string) (acknowledged bool) {
	const size = 1500 // several sectors
	r, n, addr := c.r, c.node(i), c.node(c.leader).addr
	n.server.Power.Stall(false)

	answered := make(chan struct{})
	var client sync.WaitGroup
	client.Go(func() {
		defer close(answered)
		acknowledged = r.putOnce(opTimeout+r.adapter.startSlack(), addr, key, key+strings.Repeat(".", size))
	})
	r.within(time.Second, "", func() bool { // a store may never sync
		select {
		case <-answered:
			return true
		default:
			return n.server.Power.Stalled()
		}
	})
	r.exitIfAborted()

	if n.server.Power.Stalled() {
		n.server.Power.EndWith(how)
		r.recordFault(n.name, text)
		n.kill()
	} else {
		r.cutPower(n)
	}
	c.start(i)
	client.Wait()
	return acknowledged
}
