package judge

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/judge/guide"
)

// Lists of checkers that several tests share.
const (
	oneMapCheckers  = "answered linearizability versions scan counter coverage"
	keptCheckers    = "answered durability linearizability versions"
	crashCheckers   = keptCheckers + " scan sessions counter liveness"
	deposedCheckers = keptCheckers + " sessions liveness coverage old_leader"
)

// checkersOf pins the checkers of some tests, so that none is lost. A new test needs no entry. An underscore stands for a space.
var checkersOf = map[string]string{
	"hello":               "hello",
	"baseline":            "empty answered model coverage",
	"contention":          oneMapCheckers + " race",
	"lost-reply":          oneMapCheckers + " numbers retried sessions liveness",
	"kill":                "answered durability liveness",
	"kill-restart":        crashCheckers + " coverage",
	"ghost":               "answered durability versions coverage",
	"on-the-disk":         keptCheckers + " synced",
	"disk-full":           "answered durability versions liveness coverage",
	"lost-reply-and-kill": crashCheckers + " retried coverage names",
	"crash-point":         "recovery",
	"stray-zero":          "answered damage",
	"disk-gone":           "answered durability liveness coverage",
	"client-paused":       "answered linearizability versions gap liveness paused",
	"rolling-restart":     keptCheckers + " drain gap liveness coverage",

	"rules":                   "rules",
	"one-map":                 oneMapCheckers,
	"all-die":                 crashCheckers + " coverage",
	"leader-burns":            keptCheckers + " quorum liveness",
	"follower-returns":        keptCheckers + " catch-up numbers",
	"on-the-disks":            keptCheckers + " synced",
	"crash-points":            "recovery",
	"months-of-writes":        "answered durability versions bounds numbers",
	"long-gone":               keptCheckers + " catch-up numbers bounds",
	"leader-dies":             keptCheckers + " gap liveness coverage",
	"split":                   deposedCheckers,
	"leader-paused":           deposedCheckers,
	"lost-reply-and-failover": crashCheckers,
	"forgotten-vote":          keptCheckers + " liveness",
	"stale-log":               keptCheckers + " liveness",
	"late-message":            keptCheckers + " liveness",
	"figure-8":                keptCheckers + " liveness",
	"five-nodes":              keptCheckers + " sessions liveness coverage",
	"half-a-transfer":         "answered bank versions",
	"multi-key":               "answered bank versions txn txns",

	"returning-node": "challenge",
	"lonely-leader":  "challenge",
	"two-survivors":  "challenge durability linearizability",
	"cheap-reads":    "challenge",
	"first-read":     "challenge linearizability",
	"old-reply":      "challenge linearizability",
	"shared-syncs":   "challenge",
	"lone-client":    "challenge",
	"sync-first":     keptCheckers + " challenge",
}

// longestGaps holds how long a test lets clients go without an answer. No test may allow more than a minute.
var longestGaps = map[string]time.Duration{"client-paused": time.Second, "rolling-restart": 2 * time.Second, "leader-dies": 10 * time.Second}

func TestEveryCheckerOfEveryTestObjectsToABadHistory(t *testing.T) {
	for _, o := range everyChoice() {
		for _, q := range o.tests() {
			listed := checkersOf[q.Name]
			if q.Name == "contention" && q.Column() == feature.YourNodes {
				listed = oneMapCheckers
			}
			if q.Traits.IsScript {
				listed = guide.ScriptChecker
			}
			var want []string
			for name := range strings.FieldsSeq(listed) {
				want = append(want, strings.ReplaceAll(name, "_", " "))
			}
			for _, f := range q.Judge(new(history.History)) {
				if listed == "" {
					want = append(want, f.Checker)
				}
				assert.Contains(t, want, f.Checker, "add it to checkersOf[%q]", q.Name)
			}
			assert.NotEmpty(t, want, "%s has no checker", q.Name)
			for _, checker := range want {
				assertObjects(t, q, checker)
			}
		}
	}
}

func assertObjects(t *testing.T, q placedTest, checker string) {
	want := check.Violation
	if checker == "coverage" || checker == "empty" { // these blame the run, and not the store
		want = check.Inconclusive
	}
	for _, h := range badHistories(q.Name, checker) {
		findings := q.Judge(&h)
		objects := slices.ContainsFunc(findings, func(f check.Finding) bool { return f.Checker == checker && f.Verdict == want })
		assert.True(t, objects, "%s: %s accepts %+v\n%+v", q.Name, checker, h, findings)
	}
}

// badHistories returns histories that a checker of a test must object to.
func badHistories(test, checker string) []history.History {
	put := history.Op{Kind: history.Put, Key: "counter", Value: "1", Status: history.Done, Version: 1}
	lost := history.Op{Kind: history.Get, Key: "counter", Status: history.Absent}
	switch checker {
	case "coverage", "empty":
		return oneClient(check.Quiet, put)
	case "durability", "linearizability", "model", "counter":
		return oneClient(check.Quiet, put, lost)
	case "versions":
		return oneClient(check.Quiet, put, history.Op{Kind: history.Put, Key: "other", Value: "2", Status: history.Done, Version: 1})
	case "scan":
		return oneClient(check.Quiet, put, history.Op{Kind: history.Scan, Status: history.Done})
	case "sessions":
		return oneClient(check.Quiet, put, history.Op{Kind: history.Get, Key: "counter", Value: "1", Status: history.Done, Version: 2})
	case "bank":
		poor := history.Op{Kind: history.Scan, Key: "acct-", Status: history.Done, Items: []history.Item{{Key: "acct-0", Value: "1", Version: 1}}}
		return slices.Concat(oneClient(check.Liveness, poor), oneClient(check.Quiet, poor))
	case "answered":
		refused := history.Op{Kind: history.Get, Key: "k", Outcome: history.Fail}
		return slices.Concat(oneClient("start", refused), oneClient("warm-up", refused), oneClient(check.Liveness, refused), oneClient(check.Quiet, refused))
	case "liveness":
		return oneClient(check.Liveness, lost)
	case "gap":
		tooLate := int64(cmp.Or(longestGaps[test], time.Minute) + time.Millisecond)
		return []history.History{{Events: []history.Event{{Kind: history.Phase, Text: "faults"}, {Kind: history.Phase, Text: check.Quiet, At: tooLate}}}}
	}
	return []history.History{{Events: []history.Event{{Kind: history.Broken, Node: checker, Text: "the script saw it"}}}}
}

// oneClient returns one history, in which a client does ops one after another. An outcome is OK unless it is set.
func oneClient(phase string, ops ...history.Op) []history.History {
	h := history.History{Events: []history.Event{{Kind: history.Phase, Text: phase}}}
	for i, op := range ops {
		op.ID, op.Phase, op.Call, op.Return = i, phase, int64(2*i+1), int64(2*i+2)
		if op.Outcome == "" {
			op.Outcome = history.OK
		}
		h.Ops = append(h.Ops, op)
	}
	return []history.History{h}
}
