package check_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// hotKey returns n operations of eight clients on one key, some of unknown outcome.
func hotKey(n int) *history.History {
	w := historyShape{ops: n, clients: 8, keys: 1, unknown: 0.01, late: 20, quiet: true}
	return &history.History{Ops: simulate(rand.New(rand.NewPCG(13, 14)), w)}
}

// inTurn makes a history of one client, which sends ops one after another and gets an answer to each.
func inTurn(ops []history.Op) *history.History {
	for i := range ops {
		op := &ops[i]
		op.ID, op.Call, op.Return = i, int64(2*i), int64(2*i+1)
		op.Phase, op.Outcome, op.Status = check.Quiet, history.OK, history.Done
	}
	return &history.History{Ops: ops}
}

// manyKeys returns about n operations: each key is put, and then read by a get and a short page.
func manyKeys(n int) *history.History {
	var puts, reads []history.Op
	for i := range n / 3 {
		it := history.Item{Key: fmt.Sprintf("k%07d", i), Value: "v", Version: uint64(i + 1)}
		puts = append(puts, history.Op{Kind: history.Put, Key: it.Key, Value: it.Value, Version: it.Version})
		reads = append(reads,
			history.Op{Kind: history.Get, Key: it.Key, Value: it.Value, Version: it.Version},
			history.Op{Kind: history.Scan, After: fmt.Sprintf("k%07d", i-1), Limit: 1, Items: []history.Item{it}, More: i < n/3-1})
	}
	return inTurn(slices.Concat(puts, reads))
}

// oneValue returns n puts of the same value to the same key, and a get.
func oneValue(n int) *history.History {
	var ops []history.Op
	for i := range n {
		ops = append(ops, history.Op{Kind: history.Put, Key: "k", Value: "v", Version: uint64(i + 1)})
	}
	return inTurn(append(ops, history.Op{Kind: history.Get, Key: "k", Value: "v", Version: uint64(n)}))
}

// BenchmarkTenTimesTheHistory reports how much longer the checkers take for ten times the operations.
func BenchmarkTenTimesTheHistory(b *testing.B) {
	all := []check.Checker{check.Linearizable(time.Minute), check.Versions, check.Scans, check.Once, check.Durable, check.Session}
	for name, shape := range map[string]func(int) *history.History{"many-keys": manyKeys, "hot-key": hotKey, "one-value": oneValue} {
		b.Run(name, func(b *testing.B) {
			judge := func(h *history.History) time.Duration {
				begin := time.Now()
				f := check.All(check.Judge(h, all...))
				require.Equal(b, check.Pass, f.Verdict, f.Reason)
				return time.Since(begin)
			}
			short, long := shape(20_000), shape(200_000)
			var one, ten time.Duration
			for b.Loop() {
				one += judge(short)
				ten += judge(long)
			}
			b.ReportMetric(float64(ten)/float64(one), "times")
		})
	}
}

func TestALongHistoryOfOneKeyPasses(t *testing.T) {
	require.Equal(t, check.Pass, check.Linearizable(time.Minute)(hotKey(10_000)).Verdict)
}

// Versions do not give this mistake away, so the search must find it, also where two windows meet.
func TestAKeyThatIsDeletedTwiceIsFoundAnywhereInALongHistory(t *testing.T) {
	for _, second := range []int{2, 899, 900, 901, 999, 1000, 1001, 2000, 2400} {
		h := oneValue(2500)
		h.Ops[second-1].Kind, h.Ops[second].Kind = history.Delete, history.Delete
		f := check.Linearizable(time.Minute)(h)
		require.Equal(t, check.Violation, f.Verdict, "at %d", second)
		require.Equal(t, second, f.Ops[0], f.Reason)
	}
}

func TestAWriteOfUnknownOutcomeMayHappenMuchLater(t *testing.T) {
	ops := slices.Concat(
		[]history.Op{{Kind: history.Put, Key: "k", Value: "late"}},
		oneValue(3500).Ops,
		[]history.Op{{Kind: history.Get, Key: "k", Value: "late", Version: 3501}})
	h := inTurn(ops)
	h.Ops[0].Client, h.Ops[0].Outcome, h.Ops[0].Status = 1, history.Unknown, ""
	require.Equal(t, check.Pass, check.Judge(h, check.Linearizable(time.Minute))[0].Verdict)
}

func TestAWriteOfUnknownOutcomeHappensOnceHoweverLongTheHistory(t *testing.T) {
	for _, second := range []int{200, 950, 1500, 3000} {
		ops := slices.Concat([]history.Op{{Kind: history.Put, Key: "k", Value: "once"}}, oneValue(3500).Ops)
		for _, i := range []int{100, second} {
			ops[i].Kind, ops[i].Value = history.Get, "once"
		}
		h := inTurn(ops)
		h.Ops[0].Client, h.Ops[0].Outcome, h.Ops[0].Status = 1, history.Unknown, ""
		f := check.Judge(h, check.Linearizable(time.Minute))[0]
		require.Equal(t, check.Violation, f.Verdict, "seen again at %d", second)
		require.Equal(t, second, f.Ops[0], f.Reason)
	}
}

func TestPagesThatLeaveOutTooManyKeysAreRefusedAtOnce(t *testing.T) {
	var pages, puts []history.Op
	for i := range 3200 {
		pages = append(pages, history.Op{Kind: history.Scan})
		puts = append(puts, history.Op{Kind: history.Put, Key: fmt.Sprint("k", i), Version: uint64(i + 1)})
	}
	f := check.Judge(inTurn(slices.Concat(pages, puts)), check.Scans)[0]
	require.Equal(t, check.Inconclusive, f.Verdict)
	require.Contains(t, f.Reason, "10240000 times that a key is absent")
}
