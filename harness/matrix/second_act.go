//go:build !nohttp

package matrix

import (
	"fmt"
	"net/http"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
)

// playSecondAct takes one node of a cluster at rest away, and brings it back. Each time, every
// running node must answer reads of every level with what the cluster held before. Where the nodes
// replace their leader by themselves, it is the leader that goes.
func playSecondAct(c *rig.Cluster) {
	down := len(c.Nodes) - len(c.Running())
	if 2*down > len(c.Nodes) {
		return // the scenario ends by stopping the cluster
	}

	c.R.Rec.Phase("second act")
	c.AwaitLeader()
	noteLeader(c) // before step 07, an operator may have promoted a node behind the harness's back
	before := c.R.CurlLeader(firstKeys("leader"))
	c.R.ExpectReply(cause.SecondActChecker, before, time.Now(), before.OK(), "after the last write, a list of the first keys got the answer %s", before)

	if down > 0 {
		allServeSameData(c, before, "with the node that the scenario stopped still down")
		return
	}

	away := c.Leader
	if !hasFailover(c.R) {
		away = away%len(c.Nodes) + 1
	}
	name := c.Node(away).Name
	c.R.RecordFault(name, "kill -9")
	c.Node(away).Kill()
	if allServeSameData(c, before, "with "+name+" away") {
		c.Start(away)
		allServeSameData(c, before, "with "+name+" back")
	}
}

// readLevels is a copy of recipe.Levels, because this package imports no step.
func readLevels(column string) []string {
	levels := []string{"leader", "session", "stale"}
	if feature.Failover.In(column) {
		return append(levels, "linearizable")
	}
	return levels
}

func firstKeys(level string) curl.Request {
	return curl.Request{Method: http.MethodGet, Path: fmt.Sprintf("/kv?limit=20&read=%s", level)}
}

// allServeSameData reports whether every running node soon answers like before, at every level.
func allServeSameData(c *rig.Cluster, before curl.Reply, scene string) bool {
	levels := readLevels(column(c.R))
	for _, n := range c.Nodes {
		for _, level := range levels {
			if !n.Process.Ended() && !servesSameData(c, n, level, before, scene) {
				return false
			}
		}
	}
	return true
}

// servesSameData reports whether n soon answers like before, and records it if not.
func servesSameData(c *rig.Cluster, n *rig.Server, level string, before curl.Reply, scene string) bool {
	var now curl.Reply
	err := c.R.Until("an answer", func() bool {
		now = c.R.Send(time.Second, firstKeys(level), n.Addr)
		lags := level == "stale" && now.Text != before.Text
		return now.OK() && !lags
	})
	c.R.ExitIfAborted()

	said := fmt.Sprintf("after the last write, %s, a read at the level %s at %s got the answer %s", scene, level, n.Name, now)
	switch {
	case err != nil:
		c.R.ExpectAwaited(cause.SecondActChecker, err, "%s. %s", said, adapterOf(c.R).DescribeNodes())
	case now.Text != before.Text:
		c.R.Expect(cause.SecondActChecker, false, "%s, but before it was %s", said, describe.QuotedExcerpt(before.Text))
	}
	return err == nil && now.Text == before.Text
}
