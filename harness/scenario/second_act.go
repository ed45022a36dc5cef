package scenario

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/internal/ours/recipe"
	"zeyrho/steps/05-replication/replication"
)

// secondAct is the checker for the second act of a cluster's run. Package sim says what that is for.
const secondAct = "second-act"

// playSecondAct takes one node of a cluster at rest away, and brings it back. Each time, every
// running node must answer reads of every level with what the cluster held before. Where the nodes
// replace their leader by themselves, it is the leader that goes.
func (c *cluster) playSecondAct() {
	down := len(slices.DeleteFunc(slices.Clone(c.nodes), func(n *serverProc) bool { return !n.server.Ended() }))
	if 2*down > len(c.nodes) {
		return // the scenario ends by stopping the cluster
	}

	c.r.rec.Phase("second act")
	c.awaitLeader()
	c.noteLeader() // before step 07, an operator may have promoted a node behind the harness's back
	before := c.r.curlLeader(firstKeys(replication.Leader))
	c.r.expect(secondAct, before.ok(), "after the last write, a list of the first keys got the answer %s", before)

	if down > 0 {
		c.allServeSameData(before, "with the node away that the scenario has taken")
		return
	}

	away := c.leader
	if !c.hasFailover() {
		away = away%len(c.nodes) + 1
	}
	name := c.node(away).name
	c.r.recordFault(name, "kill -9")
	c.node(away).kill()
	if c.allServeSameData(before, "with "+name+" away") {
		c.start(away)
		c.allServeSameData(before, "with "+name+" back")
	}
}

func firstKeys(level replication.Level) httpRequest {
	return httpRequest{method: http.MethodGet, path: fmt.Sprintf("/kv?limit=20&read=%s", level)}
}

// allServeSameData reports whether every running node soon answers like before, at every level.
func (c *cluster) allServeSameData(before reply, scene string) bool {
	levels := recipe.Levels(c.r.cell.Column)
	for _, n := range c.nodes {
		for _, level := range levels {
			if !n.server.Ended() && !c.servesSameData(n, level, before, scene) {
				return false
			}
		}
	}
	return true
}

// servesSameData reports whether n soon answers like before, and records it if not.
func (c *cluster) servesSameData(n *serverProc, level replication.Level, before reply, scene string) bool {
	var now reply
	err := c.r.until("an answer", func() bool {
		now = c.r.send(time.Second, firstKeys(level), n.addr)
		lags := level == replication.Stale && now.body != before.body
		return now.ok() && !lags
	})
	c.r.exitIfAborted()

	said := fmt.Sprintf("after the last write, %s, a read at the level %s at %s got the answer %s", scene, level, n.name, now)
	switch {
	case err != nil:
		c.r.expectInTime(secondAct, false, "%s. %s", said, c.describeNodes())
	case now.body != before.body:
		c.r.expect(secondAct, false, "%s, but before it was %s", said, quoteShort(before.body))
	}
	return err == nil && now.body == before.body
}
