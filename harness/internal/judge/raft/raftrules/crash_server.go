package raftrules

import (
	"context"
	"maps"
	"net/http"
	"strings"
	"time"
)

// This file has the script for a single server, which needs no messages of Raft.

// AskServerCrashPoints is like AskCrashPoints, for a store without peers.
func (j Judge) AskServerCrashPoints(ctx context.Context) CrashResult {
	q := crashTest{
		scripts: []func(*recordedConversation){writeToServer}, recover: recoverServer, maxImages: 18, maxRecoveryImages: 6,
		timeLimit: 45 * time.Second,
	}
	return j.newCrashRun(ctx).ask(q)
}

// serverWrites holds the writes of the script. One without a value is a delete.
var serverWrites = []struct{ key, value string }{
	{"seats", "40"},
	{"long", strings.Repeat("several sectors ", 100)},
	{"seats", ""},
}

// itemsAfter returns the store after the first n of serverWrites, without versions.
func itemsAfter(n int) items {
	all := items{}
	for _, w := range serverWrites[:min(n, len(serverWrites))] {
		all[w.key] = item{Value: w.value}
		if w.value == "" {
			delete(all, w.key)
		}
	}
	return all
}

func (c *recordedConversation) startServer() {
	c.clusterSize = 1
	c.startNode(1)
}

func writeToServer(c *recordedConversation) {
	c.startRecorded(c.startServer)
	c.serverItems() // a node of Raft must elect itself first
	for _, w := range serverWrites {
		method := http.MethodPut
		if w.value == "" {
			method = http.MethodDelete
		}
		c.begin("a " + method)
		c.awaitServed("does not answer a "+method, method, "/kv/"+w.key, w.value, func(*call) {})
		c.now.writes++
		c.answered("a " + method)
	}
}

// recoverServer requires every acknowledged write, and perhaps the next. The server must keep what it has shown, and a further write.
func recoverServer(c *recordedConversation) {
	c.startRecorded(c.startServer)
	c.recoveredAt = c.moment()
	got, want := c.serverItems(), itemsAfter(c.now.writes)
	c.require(maps.Equal(got, want) || maps.Equal(got, itemsAfter(c.now.writes+1)), "has lost a write that it had acknowledged: %s", got.firstDifference(want))

	c.begin("the first PUT after the restart")
	c.awaitServed("does not answer a PUT", http.MethodPut, "/kv/"+laterKey, "1", func(*call) {})
	c.lastMoment = c.moment()
	c.failPowerAgain(c.startServer)
	after := c.listItems(func(*call) {})
	c.require(after[laterKey].Value == "1", "has lost a write that it had acknowledged: the key %q is %s", laterKey, after.describe(laterKey))
	again := after.ofScript()
	c.require(maps.Equal(again, got), "has changed its mind: %s", again.firstDifference(got))
}

// laterKey is written after a restart.
const laterKey = "later"

func (c *recordedConversation) serverItems() items { return c.listItems(func(*call) {}).ofScript() }

// ofScript returns all without laterKey, and without versions.
func (all items) ofScript() items {
	values := items{}
	for key, it := range all {
		if key != laterKey {
			values[key] = item{Value: it.Value}
		}
	}
	return values
}
