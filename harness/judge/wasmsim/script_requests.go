package wasmsim

import (
	"encoding/json"
	"fmt"
	"net/http"

	"zeyrho/harness/rig/history"
)

// This file holds the requests that challenges, the operator and the last restart make apart from the
// workload. They have no session, and each try is an operation of its own in the history.

// scriptValue is what those writes put, unless the value matters.
const scriptValue = "40"

// newScriptWrite returns a put to a key that is never written again. So the end of the run shows what became of it.
func (w *simulation) newScriptWrite(value string) history.Op {
	w.clients.scriptWrites++
	return history.Op{Kind: history.Put, Key: fmt.Sprint("seats-", w.clients.scriptWrites), Value: value}
}

// recordTry records that the client sends op. It returns the command, and a function that records the result.
func (c *client) recordTry(op history.Op) (command, func(result)) {
	all := &c.simulation.clients
	rec := c.simulation.rec.Client()
	if idle := len(all.idleRecorders); idle > 0 { // the page of a run has a lane for each
		rec, all.idleRecorders = all.idleRecorders[idle-1], all.idleRecorders[:idle-1]
	}
	call := rec.Begin(op)

	cmd := command{Op: string(op.Kind), Key: op.Key, Value: []byte(op.Value)}
	if op.Kind == history.Scan {
		cmd.Op = "list"
	}
	return cmd, func(r result) {
		if answer, ok := c.answerOf(op, r); ok {
			call.End(answer)
			all.idleRecorders = append(all.idleRecorders, rec)
		}
	}
}

// tryOnce sends op once, and calls then with the status of the answer.
func (c *client) tryOnce(op history.Op, then func(status int)) {
	cmd, record := c.recordTry(op)
	c.sendOnce(cmd, func(r result) {
		record(r)
		then(r.Status)
	})
}

// writeUntilAcked has c write value until that is acknowledged.
func (c *client) writeUntilAcked(value string, then func()) {
	op := c.simulation.newScriptWrite(value)
	c.tryOnce(op, func(status int) {
		if status != http.StatusOK {
			c.writeUntilAcked(value, then)
			return
		}
		c.simulation.clients.lastScriptKey = op.Key
		then()
	})
}

// sendWrites sends n several writes, all at once. It calls answered for each answer.
func (n *node) sendWrites(count int, answered func()) {
	c := &client{simulation: n.simulation, targetNode: n}
	for range count {
		if n.process == nil {
			return
		}
		cmd, record := c.recordTry(n.simulation.newScriptWrite(scriptValue))
		body, _ := json.Marshal(cmd) // strings and numbers always have a JSON form
		n.process.sendRequest(frameCommand, "", body, func(text []byte) {
			record(parseResult(text))
			answered()
		})
	}
}
