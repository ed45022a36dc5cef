package judge

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// historyOfFailedPuts has a put for each error. They all last from 1 s to 3 s.
func historyOfFailedPuts(errs ...string) history.History {
	h := history.History{Events: []history.Event{{Kind: history.Phase, Text: check.Liveness}}}
	for i, text := range errs {
		h.Ops = append(h.Ops, history.Op{
			ID: i, Client: i, Phase: check.Liveness, Kind: history.Put, Key: "k", Call: 1e9, Return: 3e9, Outcome: history.Unknown, Error: text,
		})
	}
	return h
}

func printedPanic(at int64) history.Event {
	return history.Event{Kind: history.Print, Node: rig.ServerName, At: at, Text: "http: panic serving a client: nil map"}
}

// sentenceFor returns what the judge says about h, in a test with one checker.
func sentenceFor(checker check.Checker, h history.History) string {
	findings := rig.Judge(&h, inReadersWords([]check.Checker{checker}), "")
	return findingSentence(findings[0], rig.Outcome{History: h})
}

func TestRewordingKeepsTheExcuseOfABusyMachine(t *testing.T) {
	h := historyOfFailedPuts("no answer")
	h.Events = append(h.Events, history.Event{Kind: history.HeldUp, At: 3e9, Value: 2, Text: "held up"})
	assert.Regexp(t, `^this machine was too busy: .*: a request failed while .* at 1.000 s: no answer\.$`, sentenceFor(check.Answered(check.Liveness), h))
}

func TestRewordingSparesTheStoresOwnWords(t *testing.T) {
	for err, want := range map[string]string{
		"EOF":                       "the connection was closed",
		"context deadline exceeded": "the client timed out",
		`the body "read: EOF"`:      `the body "read: EOF"`,
	} {
		h := historyOfFailedPuts(`write "k": it may have happened: ` + err)
		said := sentenceFor(check.Answered(check.Liveness), h)
		assert.Equal(t, `a request failed while the judge was injecting no fault. Client 0 sent a put of "k" at 1.000 s: `+want+".", said)
	}
}

func TestRewordingLeavesOneLastError(t *testing.T) {
	h := historyOfFailedPuts("no room", check.CutShort)
	said := sentenceFor(check.Live(1, 1, time.Second), h)
	assert.Equal(t, 1, strings.Count(said, "The last error"), said)
	assert.Contains(t, said, "no room")
}

func TestTheLastErrorKeepsItsExplanation(t *testing.T) {
	const session = "5f0356f4721e49d0a3acea4f50d54ba7"
	const why = "your store answered 409 Conflict. The request had Idempotency-Key: " + session + "/44, and the session's last request " +
		"to get a normal answer had " + session + "/9. In the protocol, 409 is for a number lower than the session's latest"
	h := historyOfFailedPuts(`write "k": it may have happened: ` + why)
	assert.Equal(t, ". The last error: "+why, describeLatency(h))
}

func TestRewordingDropsTheKeepAliveRuleAfterAPanic(t *testing.T) {
	assert.Equal(t, curl.KeepAliveRule, rewordErrors(curl.KeepAliveRule, history.History{}))
	assert.Empty(t, rewordErrors(curl.KeepAliveRule, history.History{Events: []history.Event{printedPanic(0)}}))
}

func TestSetbacksAreRedOnlyWithATracebackDuringOne(t *testing.T) {
	isRed := func(events ...history.Event) bool {
		h := historyOfFailedPuts("EOF")
		h.Events = events
		return decideVerdict(placedTest{}, rig.Outcome{History: h, Findings: rig.Judge(&h, nil, "")}).finding.Verdict == check.Violation
	}
	gaveUp := history.Event{Kind: history.Trouble, Code: cause.Setbacks}
	assert.True(t, isRed(printedPanic(2e9), gaveUp))
	assert.False(t, isRed(gaveUp))
	assert.False(t, isRed(printedPanic(0), gaveUp))
	assert.False(t, isRed(printedPanic(2e9), history.Event{Kind: history.Trouble}))
	assert.False(t, isRed(printedPanic(2e9), gaveUp, history.Event{Kind: history.HeldUp, At: 3e9, Value: 2}))
}
