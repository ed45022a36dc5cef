package check_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// parseAcrossGroups reads the words after "across" in a script.
func parseAcrossGroups(t *testing.T, op *history.Op, words []string) {
	op.Kind, op.AcrossGroups = history.Txn, true
	for _, word := range words {
		if key, version, ok := strings.Cut(word, "@"); ok {
			op.Conditions = append(op.Conditions, history.Item{Key: key, Version: number(t, version)})
		}
		if key, value, ok := strings.Cut(word, "="); ok {
			op.Writes = append(op.Writes, history.Item{Key: key, Value: value, Deleted: value == ""})
		}
		switch word {
		case "done", "conflict":
			op.Outcome, op.Status = history.OK, history.Status(word)
		case "fail":
			op.Outcome = history.Fail
		}
	}
}

// Both groups have used the versions 1 and 2.
const writeSkew = `
	1-2 c0 put ann on -> done 1
	3-4 c0 put zoe on -> done 1
	5-8 c1 across zoe@1 ann=off -> done
	6-9 c2 across ann@1 zoe=off -> done
	10-11 c0 get ann -> off@2
	12-13 c0 get zoe -> off@2`

func TestOnlySerializableFindsWriteSkewAcrossGroups(t *testing.T) {
	h := script(t, writeSkew)
	assert.Equal(t, check.Pass, check.All(check.Judge(h, check.Linearizable(time.Minute), check.Once)).Verdict)
	f := check.Serializable(h)
	assert.Equal(t, check.Violation, f.Verdict)
	assert.Equal(t, []int{0, 1, 2, 3}, f.Ops)
	assert.Contains(t, f.Reason, "from 0.006s to 0.009s: txn that writes 1 key: zoe=off, if ann is at version 1 → committed")
}

func TestATransactionAcrossGroupsHappensAtOneInstant(t *testing.T) {
	for want, histories := range map[check.Verdict]map[string]string{
		check.Violation: {
			"write skew on absent keys":  "1-4 c1 across z@0 a=1 -> done; 2-5 c2 across a@0 z=1 -> done",
			"write skew without answers": "1-? c1 across z@0 a=1; 2-? c2 across a@0 z=1; 3-4 c0 get a -> 1@1; 5-6 c0 get z -> 1@1",
			"a put slips in":             "1-9 c1 across z@0 a=1 -> done; 2-3 c0 put z 1 -> done 1; 4-5 c0 get a -> absent",
			"half of it":                 "1-? c1 across a=1 z=1; 2-3 c0 get a -> 1@1; 4-5 c0 scan z ->",
			"committed, and lost":        "1-2 c1 across a=1 z=1 -> done; 3-4 c0 get z -> absent",
			"refused, and seen":          "0-1 c0 across z=0 -> done; 1-2 c1 across a=1 z=1 -> fail; 3-4 c0 get z -> 1@1",
			"a conflict without cause":   "1-2 c0 across a=1 -> done; 3-4 c0 get a -> 1@7; 5-6 c0 across a@7 z=1 -> conflict",
		},
		check.Pass: {
			"one of two rivals":         "1-4 c1 across z@0 a=1 -> conflict; 2-5 c2 across a@0 z=1 -> done",
			"late":                      "1-? c1 across a=1 z=1; 2-3 c0 get a -> absent; 4-5 c0 get z -> 1@9; 6-7 c0 get a -> 1@2",
			"a list of one group":       "1-2 c0 across a=1 z=1 -> done; 3-4 c0 scan \"\" -> a=1@1",
			"the same value, put again": "1-2 c0 across a=1 -> done; 3-4 c0 get a -> 1@7; 5-6 c0 across a=1 -> done; 7-8 c0 across a@7 z=1 -> conflict",
		},
	} {
		for name, lines := range histories {
			f := check.Judge(script(t, strings.ReplaceAll(lines, ";", "\n")), check.Serializable)[0]
			assert.Equal(t, want, f.Verdict, "%s: %s", name, f.Reason)
		}
	}
}

// inOneGroup returns h, in which no transaction crosses groups. One that is done has the next version.
func inOneGroup(h *history.History) *history.History {
	var version uint64
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.AcrossGroups && op.Status == history.Done {
			op.Version = version + 1
		}
		op.AcrossGroups, version = false, max(version, op.Version)
	}
	return h
}

func TestATransactionInOneGroupHappensAtOneInstant(t *testing.T) {
	const accounts = "1-2 c0 put a 5 -> done 1; 3-4 c0 put z 5 -> done 2; "
	for want, histories := range map[check.Verdict]map[string]string{
		check.Violation: {
			"write skew":                accounts + "5-8 c1 across z@2 a=0 -> done; 6-9 c2 across a@1 z=0 -> done",
			"write skew on absent keys": "1-4 c1 across z@0 a=1 -> done; 2-5 c2 across a@0 z=1 -> done",
			"a conflict without cause":  accounts + "5-6 c1 across a@1 z@2 a=4 z=6 -> conflict",
			"half of it":                "1-? c1 across a=1 z=1; 2-3 c0 get a -> 1@1; 4-5 c0 get z -> absent",
		},
		check.Pass: {
			"one of two rivals":          accounts + "5-8 c1 across z@2 a=0 -> conflict; 6-9 c2 across a@1 z=0 -> done",
			"a rival of unknown outcome": accounts + "5-? c1 across z@2 a=0; 6-9 c2 across a@1 z=0 -> conflict",
			"conditions that are hidden": "1-2 c0 txn x+1 -> done; 3-4 c0 txn x:1+2 -> conflict",
		},
	} {
		for name, lines := range histories {
			f := check.Judge(inOneGroup(script(t, strings.ReplaceAll(lines, ";", "\n"))), check.Serializable)[0]
			assert.Equal(t, want, f.Verdict, "%s: %s", name, f.Reason)
		}
	}
}

func TestSerializableIsQuickOnFreshKeys(t *testing.T) {
	const cases = 5000
	const oneCase = `
		1-2 c0 put a# 0 -> done 1
		3-? c1 across a#=1 z#=1
		3-9 c2 across z#@0 a#=2 -> done
		4-8 c3 across a#@1 z#=3 -> conflict
		5-7 c4 scan z# ->
		10-11 c0 get a# -> 2@2`
	var text strings.Builder
	for i := range cases { // all at the same time
		text.WriteString(strings.ReplaceAll(oneCase, "#", fmt.Sprintf("%04d", i)))
	}
	right, wrong := script(t, text.String()), script(t, text.String()+writeSkew)

	began := time.Now()
	allocations := testing.AllocsPerRun(1, func() { assert.Equal(t, check.Pass, check.Serializable(right).Verdict) })
	t.Logf("two checks of %d cases took %v, with %.0f allocations for each case", cases, time.Since(began), allocations/cases)
	assert.Less(t, allocations/cases, 1000.0, "unlike the time, this does not depend on the machine")
	assert.Equal(t, check.Violation, check.Serializable(wrong).Verdict)
}

func TestSerializableAgreesWithTryingEveryOrder(t *testing.T) {
	rng, verdicts := rand.New(rand.NewPCG(1, 2)), map[check.Verdict]int{}
	for range 5000 {
		h := new(history.History)
		for id := range 6 {
			h.Ops = append(h.Ops, drawAcrossGroups(rng, id))
		}
		verdict := check.Serializable(h).Verdict
		require.Equal(t, hasSerialOrder(h.Ops, map[string]bool{}), verdict == check.Pass, "%+v", h.Ops)
		verdicts[verdict]++
	}
	assert.Greater(t, min(verdicts[check.Pass], verdicts[check.Violation]), 1000)
}

// drawAcrossGroups draws a transaction that requires one key to be absent, and writes or deletes up to two.
func drawAcrossGroups(rng *rand.Rand, id int) history.Op {
	key := func() string { return fmt.Sprint(rng.IntN(4)) }
	op := history.Op{ID: id, Kind: history.Txn, AcrossGroups: true, Call: rng.Int64N(10), Conditions: []history.Item{{Key: key()}}}
	op.Return = op.Call + rng.Int64N(6)
	for range rng.IntN(3) {
		op.Writes = append(op.Writes, history.Item{Key: key(), Deleted: rng.IntN(3) == 0})
	}
	op.Outcome, op.Status = history.OK, history.Done
	switch rng.IntN(5) {
	case 0:
		op.Status = history.Conflict
	case 1:
		op.Outcome, op.Status = history.Unknown, ""
	}
	return op
}

func hasSerialOrder(ops []history.Op, exists map[string]bool) bool {
	if !slices.ContainsFunc(ops, func(op history.Op) bool { return op.Outcome == history.OK }) {
		return true
	}
	for i, op := range ops {
		isEarlier := func(other history.Op) bool { return other.Outcome == history.OK && other.Return < op.Call }
		if slices.ContainsFunc(ops, isEarlier) || exists[op.Conditions[0].Key] != (op.Status == history.Conflict) {
			continue
		}
		after := maps.Clone(exists)
		for _, w := range op.Writes {
			if op.Status != history.Conflict {
				after[w.Key] = !w.Deleted
			}
		}
		if hasSerialOrder(slices.Concat(ops[:i], ops[i+1:]), after) {
			return true
		}
	}
	return false
}
