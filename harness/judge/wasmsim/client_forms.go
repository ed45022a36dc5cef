package wasmsim

import (
	"fmt"
	"slices"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// The workload leaves some forms of request to chance, and lacks a few. So some runs go on with a write of every
// form, and another power failure. That comes last, so the list of forms has no bearing on a seed's earlier events.

// sendsEveryForm picks those runs. A prime lets them meet every kind of plan.
func (j Job) sendsEveryForm() bool { return j.Seed%7 == 1 }

// writeEveryForm shares the forms out among the clients.
func (w *simulation) writeEveryForm() {
	left := map[bool][]requests.Form{} // by whether they need a session
	for _, f := range requests.Writes(requests.Features{Sessions: true, Txns: w.job.Stage >= firstTxnStage}) {
		left[f.InSession] = append(left[f.InSession], f)
	}
	rng := w.rngFor("forms")
	var writeNext func(c *client, done func())
	writeNext = func(c *client, done func()) {
		forms := left[!c.sessionless]
		if len(forms) == 0 {
			done()
			return
		}
		i := rng.IntN(len(forms)) // only a session's last write is repeated
		form := forms[i]
		left[!c.sessionless] = slices.Delete(forms, i, i+1)
		c.writeForm(form, func() { writeNext(c, done) })
	}
	w.awaitClients(w.clients.all, writeNext)
}

// writeForm sends a write of that form to a new key, which it first creates if the form needs that. Without
// an answer, it begins again.
func (c *client) writeForm(form requests.Form, done func()) {
	c.namesGenerated++
	key := fmt.Sprintf("form-%d-%d", c.number, c.namesGenerated)
	q := requests.Request{Form: form, Key: key, Other: key + "-other", Value: "new " + key}
	ifAnswered := func(then func(history.Op)) func(history.Op) {
		return func(op history.Op) {
			if op.Outcome != history.OK {
				c.writeForm(form, done)
				return
			}
			then(op)
		}
	}
	finish := ifAnswered(func(history.Op) { done() })

	if !form.NeedsKey() {
		c.sendWrite(q, finish)
		return
	}
	c.write(history.Op{Kind: history.Put, Key: key, Value: "first " + key}, ifAnswered(func(created history.Op) {
		q.Version = int(created.Version)
		c.sendWrite(q, finish)
	}))
}

// sendWrite sends q, in the client's session if it has one.
func (c *client) sendWrite(q requests.Request, then func(history.Op)) {
	t := q.Txn()
	op := history.Op{Kind: history.Kind(q.Verb), Key: q.Key, Value: t.Put[q.Key]}
	sent := &txn{If: map[string]uint64{}, Put: t.Put, Delete: t.Delete}
	if version, isConditional := t.If[q.Key]; isConditional {
		op.If, sent.If[q.Key] = new(uint64(version)), uint64(version)
	}

	if !q.InTxn {
		c.write(op, then)
		return
	}
	c.runOp(curl.TxnOp(sent.If, sent.Put, sent.Delete), c.withSession(command{Op: "txn", Txn: sent}), then)
}
