package judge

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/parts/sharding"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// The checkers that every test has, as far as its store gives their guarantees.
const (
	inMemoryCheckers = "linearizability versions scan sessions serializability"
	commonCheckers   = inMemoryCheckers + " durability frame"
	shardsCheckers   = "durability sessions serializability frame"
)

// Lists of further checkers that several tests share.
const (
	oneMapCheckers = "answered counter coverage"
	crashCheckers  = "answered counter liveness"
)

// checkersOf pins the own checkers of some tests, so that none is lost. A new test needs no entry. An underscore stands for a space.
var checkersOf = map[string]string{
	"hello":               "hello",
	"baseline":            "empty answered model coverage",
	"contention":          oneMapCheckers,
	"lost-reply":          oneMapCheckers + " numbers retried liveness",
	"kill":                "answered liveness",
	"kill-restart":        crashCheckers + " coverage",
	"on-the-disk":         "answered synced",
	"disk-full":           "answered liveness coverage",
	"lost-reply-and-kill": crashCheckers + " retried coverage",
	"crash-point":         "recovery",
	"stray-zero":          "answered damage hole",
	"second-start":        "answered copy",
	"disk-gone":           "answered liveness coverage",
	"client-paused":       "answered gap liveness paused",
	"rolling-restart":     "answered drain gap liveness coverage",

	"rules":            "rules",
	"one-map":          oneMapCheckers,
	"all-die":          crashCheckers + " coverage",
	"leader-burns":     "answered quorum liveness",
	"follower-returns": "answered catch-up",
	"on-the-disks":     "answered synced",
	"crash-points":     "recovery",
	"months-of-writes": "answered bounds",
	"long-gone":        "answered catch-up bounds",
	"leader-dies":      "answered gap liveness coverage",
	"split":            "answered liveness coverage old_leader",
	"leader-paused":    "answered liveness coverage old_leader",
	"held-writes":      "writes",
	"forgotten-vote":   "answered liveness",
	"stale-log":        "answered liveness",
	"late-message":     "answered liveness",
	"figure-8":         "answered liveness",
	"five-nodes":       "answered liveness coverage",
	"half-a-transfer":  "answered bank",
	"multi-key":        "answered bank txn txns",

	"returning-node": "challenge",
	"lonely-leader":  "challenge",
	"two-survivors":  "challenge",
	"cheap-reads":    "challenge",
	"first-read":     "challenge",
	"old-reply":      "challenge",
	"shared-syncs":   "challenge",
	"lone-client":    "challenge",
	"sync-first":     "answered challenge",
}

// commonCheckersOf returns the checkers that a test must have without listing them. A new test gets all.
func commonCheckersOf(o options, q placedTest) string {
	ofShards := q.Kind == stages.Script && o.part == course.Shards
	switch {
	case slices.Contains([]string{"rules", "crash-point", "crash-points"}, q.Name):
		return ""
	case slices.Contains([]string{"hello", "baseline", "contention", "lost-reply", "stray-zero", "second-start"}, q.Name):
		return inMemoryCheckers
	case ofShards && 0 < q.Traits.Task && q.Traits.Task < sharding.CounterTask:
		return shardsCheckers
	case o.step >= 6 && slices.Contains([]string{"leader-dies", "split", "stale-log"}, q.Name): // for their sequels
		return commonCheckers + " challenge"
	case ofShards:
		return shardsCheckers + " linearizability"
	}
	return commonCheckers
}

// longestGaps holds how long a test lets clients go without an answer. No test may allow more than a minute.
var longestGaps = map[string]time.Duration{"client-paused": time.Second, "rolling-restart": 2 * time.Second, "leader-dies": 10 * time.Second}

func TestEveryCheckerOfEveryTestObjectsToABadHistory(t *testing.T) {
	for _, o := range everyChoice() {
		for _, q := range o.tests() {
			listed := checkersOf[q.Name]
			if q.Kind == stages.Script {
				listed = guide.ScriptChecker
			}
			var want []string
			for name := range strings.FieldsSeq(listed + " " + commonCheckersOf(o, q)) {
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
	case "serializability":
		txn := history.Op{Kind: history.Txn, AcrossGroups: true, Writes: []history.Item{{Key: "counter", Value: "1"}}, Status: history.Done}
		return oneClient(check.Quiet, txn, lost)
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
