package raftrules

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
)

// This file is the client in both tests about crash points. It sends one request at a time, and the model in
// c.now.store judges each answer.

// sessionUse says which session a numbered write takes. Only a session's last write can be retried.
type sessionUse int

const (
	sharedSession sessionUse = iota
	sessionPerWrite
)

// writeEveryForm sends a write of each form. One more is refused, for a reason that a later write takes away: its
// retry shows whether the refusal has been kept. It returns what the store has turned out to offer.
func (c *recordedConversation) writeEveryForm(use sessionUse) requests.Features {
	c.now.store = &model{items: c.listItems()}
	first := requests.PutOf("key-00", strings.Repeat("several sectors ", 100))
	c.write(first)

	hasTxns := slices.ContainsFunc(c.Forms, func(f requests.Form) bool { return f.InTxn }) && c.acceptsTxn()
	hasSessions := slices.ContainsFunc(c.Forms, func(f requests.Form) bool { return f.InSession }) && c.openSession()
	if hasSessions {
		refused := requests.PutOf(first.Key, "refused")
		refused.Condition = requests.IfAbsent
		c.write(c.now.store.numbered(refused))
	}

	needsSession := true
	for i, form := range c.Forms {
		if form.IsRead() || form.InTxn && !hasTxns || form.InSession && !hasSessions {
			continue
		}
		q := c.now.store.items.requestThatSucceeds(form, i+1)
		if form.InSession {
			if needsSession {
				c.openSession()
			}
			q, needsSession = c.now.store.numbered(q), use == sessionPerWrite
		}
		c.write(q)
	}
	return requests.Features{Sessions: hasSessions, Txns: hasTxns}
}

// requestThatSucceeds gives data to the n-th write. It takes the first key if the form needs one that exists, and otherwise a new one.
func (all items) requestThatSucceeds(form requests.Form, n int) requests.Request {
	q := requests.Request{Form: form, Key: fmt.Sprintf("key-%02d", n), Other: fmt.Sprintf("other-%02d", n), Value: fmt.Sprint("value-", n)}
	if form.NeedsKey() {
		q.Key = slices.Min(slices.Collect(maps.Keys(all)))
		q.Version = int(all[q.Key].version)
	}
	return q
}

// acceptsTxn sends a transaction that must change nothing, and notes an untested part if the store does not know it yet. Other tests say so.
func (c *recordedConversation) acceptsTxn() bool {
	q := c.now.store.items.requestThatSucceeds(requests.Form{Verb: requests.Check, Condition: requests.IfVersion, InTxn: true}, 0)
	q.Version, q.Other = q.Version+1, ""
	reply := c.awaitReply("a transaction", q.HTTP())
	accepts := reply.OK() || reply.StatusCode == http.StatusPreconditionFailed
	if !accepts {
		c.untested = append(c.untested, fmt.Sprintf("POST /txn got %d, so no transaction was tested", reply.StatusCode))
	}
	return accepts
}

// openSession reports whether the store has opened a session. If not, it notes an untested part.
func (c *recordedConversation) openSession() bool {
	const operation = "the opening of a session"
	c.begin(operation)
	reply := c.awaitReply("POST /sessions", curl.Request{Method: http.MethodPost, Path: "/sessions"})
	var opened struct{ Session string }
	if !reply.OK() || json.Unmarshal([]byte(reply.Text), &opened) != nil || opened.Session == "" {
		c.untested = append(c.untested, fmt.Sprintf("POST /sessions got %d and no session, so not every retry was tested", reply.StatusCode))
		return false
	}
	c.now.store = c.now.store.withSession(exchange{Session: opened.Session})
	c.answered(operation)
	return true
}

func describeWrite(q requests.Request) string {
	return fmt.Sprintf("a write of %q (%v)", q.Key, q.Form)
}

// write sends q, which the store has not applied, and requires the model's answer.
func (c *recordedConversation) write(q requests.Request) {
	operation, before := describeWrite(q), c.now.store
	c.now.unanswered = &q
	c.begin(operation)
	reply := c.awaitReply(operation, q.HTTP())

	got, want := answerIn(reply.Reply), answer{status: before.statusFor(q)}
	if !got.matches(want) && reply.mayBeSecond && !q.InSession {
		c.retryable = true
		c.end(Unknown, "%s got no clear answer at first, and cannot be retried safely", operation)
	}
	c.require(got.matches(want), "answers %s with %v, where %v is right", operation, got, want)
	c.require(!reply.OK() || got.version > before.version, "gives version %d to %s, although it had reached version %d", got.version, operation, before.version)
	c.now.store, c.now.unanswered = before.after(q, got.version), nil
	c.answered(operation)
}

// retry sends the last write of a session again, and requires the first answer.
func (c *recordedConversation) retry(first exchange) {
	operation := "a retry of " + describeWrite(first.Request)
	got := answerIn(c.awaitReply(operation, first.HTTP()).Reply)
	c.splitsWrite = !got.matches(first.answer)
	c.require(!c.splitsWrite, "answers %s with %v, although the first try had ended with %v. A write and its session's answer must survive together", operation, got, first.answer)
}

// listItems reads the node's whole store.
func (c *recordedConversation) listItems() items {
	reply := c.awaitReply("a read", requests.Request{Verb: requests.List}.HTTP())
	page, _, ok := reply.Page()
	c.require(ok, "answers GET /kv with %v", reply.Reply)
	all := items{}
	for _, it := range page {
		all[it.Key] = item{it.Value, it.Version}
	}
	return all
}

// requireItems requires that a list shows want, and that a get of the latest key agrees.
func (c *recordedConversation) requireItems(complaint string, want items) {
	got := c.listItems()
	c.require(maps.Equal(got, want), "%s: %s", complaint, got.firstDifference(want))

	latest := want.latestKey()
	reply := c.awaitReply("a read", requests.Request{Form: getForm, Key: latest}.HTTP())
	c.require(reply.OK() && reply.Text == want[latest].value, "lists the key %q as %s, but answers a GET of it with %v", latest, want.describe(latest), reply.Reply)
}

// servedReply is the reply that has settled a request.
type servedReply struct {
	curl.Reply
	mayBeSecond bool // an earlier try may have taken effect
}

// requestUntilServed repeats q until the node serves it, or the conversation ends.
func (c *conversation) requestUntilServed(q curl.Request) (served servedReply) {
	for addr := c.clients; ; time.Sleep(pollInterval) {
		served.Reply = c.client.Send(c.ctx, q, addr)
		switch {
		case c.ctx.Err() != nil:
			return served
		case served.Err == nil && isTurnedAway(served.StatusCode):
		case served.IsDefinite():
			return served
		default:
			served.mayBeSecond = true
		}
	}
}

// isTurnedAway reports whether a status tells a client to ask elsewhere, or later.
func isTurnedAway(status int) bool {
	return status/100 == 3 || status == http.StatusMisdirectedRequest || status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable
}

// awaitReply is requestUntilServed for the goroutine that speaks. what names q.
func (c *recordedConversation) awaitReply(what string, q curl.Request) servedReply {
	served := make(chan servedReply, 1)
	c.tasks.Go(func() {
		served <- c.requestUntilServed(q)
		c.wake()
	})
	c.awaitOrFail("does not answer "+what, func(m *call) bool {
		if c.collected != nil {
			c.collected.follow(c, m)
		}
		return len(served) > 0
	})
	c.endIfStopped()
	return <-served
}
