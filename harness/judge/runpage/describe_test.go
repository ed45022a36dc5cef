package runpage_test

import (
	"html"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestTimesAreAsShortAsTheyCanBe(t *testing.T) {
	for long, short := range map[string]string{
		"no answer for 2.120298582s from 0.243869s on":  "no answer for 2.1 s from 0.24 s on",
		"at 0.120696s, but right at 0.119729s.":         "at 0.121 s, but right at 0.120 s.",
		"took 1.004321s, but the bound is 1s":           "took 1.004 s, but the bound is 1 s",
		"took 1.0004s, not 1000ms":                      "took 1.0004 s, not 1000 ms",
		"at 2.120298582s and again at 2.120298582s":     "at 2.1 s and again at 2.1 s",
		"1.894324ms, 200ms, 35.51µs, 0s and 1m3.51234s": "1.9 ms, 200 ms, 35.5 µs, 0 s and 63.5 s",
		`read "1.2345s" from c1.25s (at 11.008403s)`:    `read "1.2345s" from c1.25s (at 11.0 s)`,
	} {
		h := &history.History{Events: []history.Event{{Kind: "note", Text: long}}}
		findings := []check.Finding{{Checker: "c", Verdict: check.Violation, Reason: long}}
		text := strings.ReplaceAll(html.UnescapeString(withoutScripts(written(t, h, findings))), "\u00a0", " ")
		assert.Equal(t, 2, strings.Count(text, short), "the finding and the narrative should say %q", short)
		assert.Equal(t, long, findings[0].Reason, "the terminal gets the finding as it was")
		assert.Equal(t, long, h.Events[0].Text)
	}
}

func TestBlamedOperationsNeverSeemSimultaneous(t *testing.T) {
	for second, want := range map[int64]string{2_500_000_000: ">2.1\u00a0s<", 2_120_310_000: ">2.12031\u00a0s<"} {
		h := &history.History{}
		for id, at := range []int64{2_120_298_582, second} {
			h.Ops = append(h.Ops, history.Op{ID: id, Client: id, Phase: "faults", Kind: history.Get, Key: "k", Call: 1, Return: at, Outcome: history.OK, Status: history.Absent})
		}
		text := written(t, h, []check.Finding{{Checker: "c", Verdict: check.Violation, Ops: []int{0, 1}}})
		assert.Equal(t, 2, strings.Count(text, want), want)
	}
}

func TestAPageSaysWhatATransactionReadAndWrote(t *testing.T) {
	h := &history.History{Ops: []history.Op{{Phase: "faults", Kind: history.Txn, Call: 1, Return: 2, Outcome: history.OK, Status: history.Conflict,
		Items: []history.Item{{Key: "x", Value: "1 2", Version: 7}, {Key: "y"}}, Writes: []history.Item{{Key: "y", Value: "5"}}}}}
	text := written(t, h, nil)
	assert.Contains(t, text, `txn that reads 2 keys: x=\"1 2\"@7, y=\"\" and writes 1 key: y=5`)
	assert.Contains(t, text, "conflict, nothing was written")
}

func TestPaddingIsLeftOutUnlessItTellsValuesApart(t *testing.T) {
	dots := strings.Repeat(".", 35)
	reason := func(text string) string {
		findings := []check.Finding{{Checker: "c", Verdict: check.Violation, Reason: text}}
		return html.UnescapeString(withoutScripts(written(t, &history.History{}, findings)))
	}
	assert.Contains(t, reason(`read "0-164`+dots+`"… (119 bytes) (version 438)`), `read "0-164…" (version 438)`)
	short := `read "0-164` + dots + `"… (80 bytes), not "0-164` + dots + `"… (119 bytes)`
	assert.Contains(t, reason(short), short)

	put := history.Op{Phase: "faults", Kind: history.Put, Key: "k", Value: "0-164" + dots + dots, Call: 1, Return: 2, Outcome: history.OK, Status: history.Done, Version: 1}
	text := written(t, &history.History{Ops: []history.Op{put}}, []check.Finding{{Checker: "c", Verdict: check.Violation, Ops: []int{0}}})
	assert.Contains(t, text, "0-164…")
	assert.NotContains(t, text, "0-164.", "neither in the narrative nor in the diagram")
}

func TestFaultsAreToldInPlainWords(t *testing.T) {
	for recorded, told := range map[string]string{
		"twice, 97 in a thousand":     "the network duplicates 9.7% of messages",
		"split":                       "network partition",
		"slow-disk, 30 times as long": "slow disk, syncs take 30 times as long",
		"kill -9, and restart":        "kill -9, and restart",
	} {
		h := &history.History{Events: []history.Event{{Kind: history.Fault, Node: "n1", At: 1e9, Until: 2e9, Text: recorded}}}
		text := written(t, h, nil)
		assert.Contains(t, withoutScripts(text), told+", until 2.0\u00a0s", "the narrative")
		assert.Contains(t, text, `"text":"`+told+`"`, "the diagram")
	}
}
