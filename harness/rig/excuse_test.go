package rig_test

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

// A busy machine breaks no guarantee, but a wrong answer breaks one on any machine.
func TestOnlyWhatWasLateIsExcused(t *testing.T) {
	harness := history.Event{Kind: history.HeldUp, Text: "did not run", Value: 1}
	program := history.Event{Kind: history.HeldUp, Node: "a program", Text: "did not run", Value: 1}
	wrong := history.Event{Kind: "broken", Node: "refusal", Text: "it is answered with 200, and not with 400"}
	late := history.Event{Kind: "broken", Node: "refusal", Text: "it is not answered", Late: true}
	for name, c := range map[string]struct {
		events []history.Event
		must   string // the checker that must see a violation
		want   check.Verdict
	}{
		"late on a quiet machine":                 {[]history.Event{late}, "", check.Violation},
		"late, and the harness did not run":       {[]history.Event{harness, late}, "", check.Inconclusive},
		"late, and a program did not run":         {[]history.Event{program, late}, "", check.Inconclusive},
		"wrong, and nobody ran":                   {[]history.Event{harness, program, wrong}, "", check.Violation},
		"late and wrong":                          {[]history.Event{harness, late, wrong}, "", check.Violation},
		"late as expected, and a program stopped": {[]history.Event{program, late}, "refusal", check.Violation},
	} {
		found := rig.Judge(&history.History{Events: c.events}, []check.Checker{check.Witness("refusal")}, c.must)
		require.Equal(t, c.want, found[0].Verdict, "%s: %+v", name, found)
	}
}

func TestAWaitInVainIsExcusedOnlyByLongHoldUpsDuringIt(t *testing.T) {
	held := func(node string, seconds float64, until time.Duration) history.Event {
		return history.Event{Kind: history.HeldUp, Node: node, Value: seconds, At: int64(until * time.Second)}
	}
	wait := history.Event{Kind: history.Overdue, Text: "a node leads", Value: 10, At: int64(20 * time.Second)}
	for name, c := range map[string]struct {
		events []history.Event
		want   check.Verdict
	}{
		"a quiet machine":         {nil, check.Violation},
		"a hiccup":                {[]history.Event{held("", 1, 15)}, check.Violation},
		"held up before the wait": {[]history.Event{held("", 9, 11)}, check.Violation},
		"both at the same time":   {[]history.Event{held("", 2, 15), held("a program", 2, 15)}, check.Violation},
		"the harness was held up": {[]history.Event{held("", 4, 15)}, check.Inconclusive},
		"the program was held up": {[]history.Event{held("a program", 2, 13), held("a program", 2, 18)}, check.Inconclusive},
	} {
		found := check.All(rig.Judge(&history.History{Events: append(c.events, wait)}, nil, ""))
		require.Equal(t, c.want, found.Verdict, "%s: %+v", name, found)
	}
}

// The harness stands still for 0.3 s. That ends at the 10th second.
func TestAHiccupExcusesOnlyTheWaitThatItFellInto(t *testing.T) {
	at := func(seconds float64) int64 { return int64(seconds * float64(time.Second)) }
	put := func(id int, call, ended float64) history.Op {
		return history.Op{ID: id, Client: id, Kind: history.Put, Key: "k", Phase: check.Quiet, Call: at(call), Return: at(ended), Outcome: history.Unknown}
	}
	leads := func(second float64) history.Event {
		return history.Event{Kind: history.Leads, Node: "n2", Text: "term 2", At: at(second)}
	}
	late := func(waited, ended, recorded float64, code string) history.Event {
		return history.Event{Kind: history.Broken, Node: "seen", Text: "late", Code: code, Late: true, Value: waited, Ago: recorded - ended, At: at(recorded)}
	}
	for name, c := range map[string]struct {
		ops    []history.Op
		events []history.Event
		want   check.Verdict
	}{
		"a 500 right after it":             {ops: []history.Op{put(0, 10, 10.1)}, want: check.Inconclusive},
		"a timeout four seconds later":     {ops: []history.Op{put(0, 14, 16)}, want: check.Violation},
		"a timeout right after it":         {ops: []history.Op{put(0, 10.1, 12.1)}, want: check.Violation},
		"the same, during an election":     {ops: []history.Op{put(0, 10.1, 12.1)}, events: []history.Event{leads(12.5)}, want: check.Inconclusive},
		"an election four seconds later":   {ops: []history.Op{put(0, 14, 16)}, events: []history.Event{leads(15)}, want: check.Violation},
		"a 500, and a timeout later":       {ops: []history.Op{put(0, 10, 10.1), put(1, 14, 16)}, want: check.Violation},
		"an assertion":                     {events: []history.Event{late(1, 10.5, 10.5, "")}, want: check.Inconclusive},
		"an assertion that is made later":  {events: []history.Event{late(1, 10.5, 16, "")}, want: check.Inconclusive},
		"an assertion about a later wait":  {events: []history.Event{late(1, 16, 16, "")}, want: check.Violation},
		"both assertions":                  {events: []history.Event{late(1, 10.5, 10.5, ""), late(1, 16, 16, "")}, want: check.Violation},
		"a long wait around it":            {events: []history.Event{late(6, 14, 14, "")}, want: check.Violation},
		"an election in as long a time":    {events: []history.Event{late(6, 14, 14, cause.Deposed)}, want: check.Inconclusive},
		"an election that came afterwards": {events: []history.Event{late(3, 14, 14, cause.Deposed)}, want: check.Violation},
	} {
		hiccup := history.Event{Kind: history.HeldUp, Text: "the harness did not run", Value: 0.3, At: at(10)}
		h := history.History{Ops: c.ops, Events: append([]history.Event{hiccup}, c.events...)}
		checker := check.Answered(check.Quiet)
		if c.ops == nil {
			checker = check.Witness("seen")
		}
		found := rig.Judge(&h, []check.Checker{checker}, "")[0]
		require.Equal(t, c.want, found.Verdict, "%s: %+v", name, found)
		require.Equal(t, c.want == check.Inconclusive, found.Cause == cause.Busy, "%s: %+v", name, found)
	}
}

// A runtime that starts can keep every processor busy. A single server's first error must be red all the same.
func TestAHiccupExcusesAPromptErrorOnlyWhereALeaderCanBeDeposed(t *testing.T) {
	hiccup := history.Event{Kind: history.HeldUp, Node: "a program", Text: "did not run", Value: 0.3, At: int64(time.Second)}
	prompt := history.Event{Kind: history.Broken, Node: "seen", Text: "answered 500", Late: true, Value: 0.05, At: int64(2 * time.Second)}
	slow := prompt
	slow.Value = 1.5
	slow.At = int64(1500 * time.Millisecond)
	judge := func(column string, events ...history.Event) check.Verdict {
		h := history.History{Header: history.Header{Column: column}, Events: events}
		return rig.Judge(&h, []check.Checker{check.Witness("seen")}, "")[0].Verdict
	}

	require.Equal(t, check.Violation, judge(feature.YourServer, hiccup, prompt))
	require.Equal(t, check.Inconclusive, judge(feature.YourNodes, hiccup, prompt))
	hiccup.Value = 1
	require.Equal(t, check.Inconclusive, judge(feature.YourServer, hiccup, slow), "a hold-up during the wait")
}

func TestAGapIsExcusedByAHoldUpInsideIt(t *testing.T) {
	at := func(seconds int) int64 { return int64(seconds) * int64(time.Second) }
	read := func(id, second int) history.Op {
		return history.Op{ID: id, Kind: history.Get, Key: "k", Phase: "faults", Call: at(second), Return: at(second) + 1, Outcome: history.OK, Status: history.Absent}
	}
	for heldUntil, want := range map[int]check.Verdict{3: check.Violation, 7: check.Inconclusive} {
		h := history.History{
			Ops:    []history.Op{read(0, 2), read(1, 4), read(2, 9)},
			Events: []history.Event{{Kind: history.Phase, Text: "faults"}, {Kind: history.HeldUp, Text: "did not run", Value: 2, At: at(heldUntil)}},
		}
		found := rig.Judge(&h, []check.Checker{check.Gap("faults", 3*time.Second)}, "")[0]
		require.Equal(t, want, found.Verdict, "%+v", found)

		found = rig.Judge(&h, []check.Checker{check.Gap("faults", time.Second)}, "")[0]
		require.Equal(t, check.Violation, found.Verdict, "nothing explains the shorter gaps: %+v", found)
	}
}

// Each complaint is judged four times. The programs starve while the answer is due, or long before
// that, or for a mere moment, or not at all. Only the first is an excuse, and only for a missing answer.
func TestAMissingAnswerIsExcusedWhateverTheChecker(t *testing.T) {
	at := func(seconds float64) int64 { return int64(seconds * float64(time.Second)) }
	scan := func(outcome history.Outcome, took float64, why string) []history.Op {
		return []history.Op{{Kind: history.Scan, Phase: check.Quiet, Level: "stale", Node: "n1", Call: at(20 - took), Return: at(20), Outcome: outcome, Error: why}}
	}
	answered := check.Answered(check.Quiet)
	for name, c := range map[string]struct {
		checker check.Checker
		ops     []history.Op
		event   history.Event
		missing bool
	}{
		"a timeout":                   {checker: answered, ops: scan(history.Unknown, 2, "context deadline exceeded"), missing: true},
		"a leader is deposed":         {checker: answered, ops: scan(history.Unknown, 0.1, "it may have happened"), missing: true},
		"503 until the time is up":    {checker: answered, ops: scan(history.Fail, 2, "no leader"), missing: true},
		"a copy is not shown":         {checker: check.Agree(3), ops: scan(history.Fail, 2, "no leader"), missing: true},
		"a refusal":                   {checker: answered, ops: scan(history.Fail, 0.1, "invalid")},
		"no recovery":                 {checker: check.Live(1, 1, 5*time.Second), event: history.Event{Kind: history.Phase, Text: check.Liveness, At: at(16)}, missing: true},
		"a late assertion":            {checker: check.Witness("txn"), event: history.Event{Kind: history.Broken, Node: "txn", Late: true, At: at(20)}, missing: true},
		"a wrong answer":              {checker: check.Witness("txn"), event: history.Event{Kind: history.Broken, Node: "txn", At: at(20)}},
		"a store that is not yet up":  {event: history.Event{Kind: history.Crash, Late: true, Value: 10, At: at(20)}, missing: true},
		"a store that exits at start": {event: history.Event{Kind: history.Crash, At: at(20)}},
	} {
		judge := func(seconds, until float64) check.Finding {
			h := history.History{Ops: c.ops, Events: []history.Event{
				{Kind: history.HeldUp, Node: "a program", Text: "did not run", Value: seconds, At: at(until)},
				{Kind: history.Note, Text: "the end", At: at(30)},
			}}
			if c.event.Kind != "" {
				c.event.Text = cmp.Or(c.event.Text, "it is not as guaranteed")
				h.Events = append(h.Events, c.event)
			}
			slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
			var checkers []check.Checker
			if c.checker != nil {
				checkers = []check.Checker{c.checker}
			}
			return check.All(rig.Judge(&h, checkers, ""))
		}
		if starved := judge(3, 20); c.missing {
			require.Contains(t, starved.Reason, "this machine was too busy: ", name)
			require.Equal(t, check.Inconclusive, starved.Verdict, name)
		} else {
			require.Equal(t, check.Violation, starved.Verdict, name)
		}
		require.Equal(t, check.Violation, judge(3, 5).Verdict, "%s, long after a hold-up", name)
		require.Equal(t, check.Violation, judge(0.2, 20).Verdict, "%s, after a hiccup", name)
		require.Equal(t, check.Violation, judge(0, 0).Verdict, "%s, on a quiet machine", name)
	}
}
