package raftrules

import (
	"context"
	"time"

	"zeyrho/harness/judge/requests"
)

// This file has the script for a single server, which needs no messages of Raft.

// AskServerCrashPoints is like AskCrashPoints, for a store without peers.
func (j Judge) AskServerCrashPoints(ctx context.Context) CrashResult {
	q := crashTest{
		scripts: []func(*recordedConversation){writeToServer}, recover: recoverServer,
		images: budget{usual: 18, most: 86}, recoveryImages: budget{usual: 6, most: 6},
		timeLimit: 45 * time.Second,
	}
	return j.newCrashRun(ctx).ask(q)
}

func (c *recordedConversation) startServer() {
	c.clusterSize = 1
	c.startNode(1)
}

func writeToServer(c *recordedConversation) {
	c.now.store = &model{items: items{}}
	c.startRecorded(c.startServer)
	c.writeEveryForm(sharedSession)
}

// recoverServer requires every acknowledged write, and all or nothing of an unanswered one. Then each session's
// client retries. The server must keep what it has shown, and a further write.
func recoverServer(c *recordedConversation) {
	c.startRecorded(c.startServer)
	c.recoveredAt = c.moment()
	before, unanswered := c.now.store, c.now.unanswered
	shown, complaint, isPartial := before.explain(c.listItems(), unanswered)
	c.splitsWrite = isPartial
	c.require(shown != nil, "%s", complaint)
	c.now.store, c.now.unanswered = shown, nil

	if unanswered != nil && unanswered.InSession && shown == before {
		c.write(*unanswered)
	}
	for _, last := range c.now.store.sessions {
		if last.Number > 0 {
			c.retry(last)
		}
	}
	later := requests.PutOf("later", "1")
	if len(c.now.store.sessions) > 0 {
		later = c.now.store.numbered(later)
	}
	c.write(later)
	c.requireItems("holds data that contradicts its answers since the restart", c.now.store.items)

	// Between two writes there is nothing to repair. All such restarts are alike, so only the first few go on.
	if isAtRest := unanswered == nil && len(c.from.last().Losses) == 0; isAtRest && c.from.answers > 3 {
		c.lastMoment = 0
		return
	}
	c.failPowerAgain()
	c.startServer()
	c.requireItems("has lost a write that it had acknowledged or shown", c.now.store.items)
}
