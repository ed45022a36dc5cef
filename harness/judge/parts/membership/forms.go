package membership

import (
	"fmt"
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/edgecase"
)

// This file sends every form of request to a cluster whose members matter.

// everyRequest returns a request of each form. Each has a key of its own, and a session if it needs one.
func (c *changingGroup) everyRequest() (all []requests.Request) {
	values := edgecase.TextValues()
	for i, form := range requests.All(requests.Features{Sessions: true, Txns: true}) {
		key := fmt.Sprintf("key-%02d", i)
		r := requests.Request{Form: form, Key: key, Value: values[c.Rand.IntN(len(values))], Other: key + "x", Number: 1}
		if form.Condition != requests.IfAbsent {
			r.Version = c.setUp(testbed.Put(key, "100").Harmless()).Version
		}
		if form.InSession {
			r.Session = c.setUp(testbed.OpenSession()).Session
		}
		all = append(all, r)
	}
	return all
}

// setUp sends a request that must succeed, and keeps it out of the narrative.
func (c *changingGroup) setUp(q testbed.Request) testbed.Answer {
	a := c.Expect(c.g, q, http.StatusOK)
	c.Omit(a.Line)
	return a
}

// sendEveryForm gives the members something of each kind to hand on. The checkers judge the answers, and the
// ending asks the last members for the keys and for the sessions' answers.
func (c *changingGroup) sendEveryForm() {
	for _, r := range c.everyRequest() {
		c.Omit(c.AskAmong(c.g, c.members, testbed.From(r), c.Limit()).Line)
	}
}

// answersNone fails if nodes that are cut off from the majority answer one of the requests. The majority first
// changes each key, so that no answer can be right.
func (c *changingGroup) answersNone(all []requests.Request, cutOff, majority []int) {
	for _, r := range all {
		c.write(r.Key, "150", majority...)
	}
	answers := make([]testbed.Answer, len(all))
	testbed.AtOnce(len(all), func(i int) { answers[i] = c.AskAmong(c.g, cutOff, testbed.From(all[i]), commitTime) })

	for i, a := range answers {
		if a.IsDefinite() {
			c.Suspect("A leader must hear from a majority of the members before it answers, even a read. Spare machines confirm nothing.", func() {
				c.FailAbout(all[i].Key, "%s are cut off from a majority of the members, and answered “%s” with %s.", c.names(cutOff...), testbed.From(all[i]).Text, a)
			})
		}
	}
	c.NewNarrative()
}
