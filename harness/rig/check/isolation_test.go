package check_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestIsolation(t *testing.T) {
	run(t, check.Isolation, map[string]string{
		"one after another, and plain readers alongside": `
			1-2 c0 txn x:+1 y: -> done
			3-4 c1 txn x:1+2,3 y:+1 -> done
			5-6 c0 get y -> 1@2
			7-8 c0 get other -> hello@9`,
		"write skew at the level snapshot": `
			1-2 c0 txn x:+1 y:+1 -> done
			3-6 c1 txn snapshot x:1+2 y:1 -> done
			4-7 c2 txn snapshot x:1 y:1+2 -> done`,
		"write skew with one that is serializable, and so came first": `
			1-2 c0 txn x:+1 y:+1 -> done
			3-6 c1 txn snapshot x:1+2 y:1 -> done
			4-7 c2 txn x:1 y:1+2 -> done`,
		"one of unknown outcome that happened, and one that did not": `
			1-? c0 txn x:+1 y:+1
			2-? c1 txn x:+2 y:+2
			3-4 c2 txn x:1 y:1 -> done`,
		"one of which only the plan is known": `
			1-2 c0 txn x:+1 -> done
			3-? c1 txn x+2
			5-6 c0 txn x:1,2+3 -> done`,
		"a second try with the same number": `
			1-2 c0 txn x:+1 -> conflict
			3-4 c0 txn x:+1 -> done
			5-6 c1 txn x:1 -> done`,
	}, map[string]wrong{
		"write skew": {`
			1-2 c0 txn x:+1 y:+1 -> done
			3-6 c1 txn x:1+2 y:1 -> done
			4-7 c2 txn x:1 y:1+3 -> done`,
			`write skew: T1 must come before T2, because it did not see the 3 that T2 appended to "y"; and T2 before T1, because it did not see the 2 that T1 appended to "x": they cannot both be true (T1: client 1, 0.006s; T2: client 2, 0.007s)`},
		"read skew": {`
			1-9 c0 txn x:+1 y:+2 -> done
			2-8 c1 txn snapshot x:1 y: -> done`,
			`read skew: T0 must come before T1, because T1 saw the 1 that T0 appended to "x"; and T1 before T0, because it did not see the 2 that T0 appended to "y": they cannot both be true (T0: client 0, 0.009s; T1: client 1, 0.008s)`},
		"a stale read": {`
			1-2 c0 txn x:+5 -> done
			3-4 c1 txn snapshot x: -> done`,
			`T0 must come before T1, because it had ended when T1 began; and T1 before T0, because it did not see the 5 that T0 appended to "x": they cannot both be true (T0: client 0, 0.002s; T1: client 1, 0.004s)`},
		"a stale get": {`
			1-2 c0 txn x:+5 -> done
			3-4 c1 get x -> absent`,
			`T0 must come before T1, because it had ended when T1 began; and T1 before T0, because it did not see the 5 that T0 appended to "x": they cannot both be true (T0: client 0, 0.002s; T1: client 1, 0.004s)`},
		"a stale scan": {`
			1-2 c0 txn x:+5 -> done
			3-4 c1 scan "" ->`,
			`T0 must come before T1, because it had ended when T1 began; and T1 before T0, because it did not see the 5 that T0 appended to "x": they cannot both be true (T0: client 0, 0.002s; T1: client 1, 0.004s)`},
		"a long fork": {`
			1-9 c0 txn x:+1 -> done
			1-9 c1 txn y:+2 -> done
			1-9 c2 txn snapshot x:1 y: -> done
			1-9 c3 txn snapshot x: y:2 -> done`,
			`T0 must come before T2, because T2 saw the 1 that T0 appended to "x"; T2 before T1, because it did not see the 2 that T1 appended to "y"; T1 before T3, because T3 saw the 2 that T1 appended to "y"; and T3 before T0, because it did not see the 1 that T0 appended to "x": they cannot all be true (T0: client 0, 0.009s; T2: client 2, 0.009s; T1: client 1, 0.009s; T3: client 3, 0.009s)`},
		"a lost update": {`
			1-2 c0 txn x:+1 -> done
			3-6 c1 txn snapshot x:1+2 -> done
			4-7 c2 txn snapshot x:1+3 -> done`,
			`T1 and T2 both appended to "x" when it held "1", one 2 and the other 3: one of the two updates was lost (T1: client 1, 0.006s; T2: client 2, 0.007s)`},
		"lists that do not fit together": {`
			1-? c0 txn x+1
			1-? c1 txn x+2
			3-6 c2 txn x:1 -> done
			4-7 c3 txn x:2 -> done`,
			`T0 and T1 both appended to "x" when it held "", one 1 and the other 2: one of the two updates was lost (T0: client 0, 0.001s; T1: client 1, 0.001s)`},
		"a conflict that overwrote": {`
			1-9 c0 txn x:+1 -> conflict
			3-4 c1 txn x:+2 -> done
			5-6 c2 txn x:1 -> done`,
			`T2 saw the 1 that T0 appended to "x", although T0 was told that it had aborted (T2: client 2, 0.006s; T0: client 0, 0.009s)`},
		"a conflict that wrote": {`
			1-2 c0 txn x:+1 -> conflict
			3-4 c1 txn x:1+2 -> done`,
			`T1 saw the 1 that T0 appended to "x", although T0 was told that it had aborted (T1: client 1, 0.004s; T0: client 0, 0.002s)`},
		"half of a transaction": {`
			1-9 c0 txn x:+1,2 -> done
			3-4 c1 txn snapshot x:1 -> done`,
			`read skew: T0 must come before T1, because T1 saw the 1 that T0 appended to "x"; and T1 before T0, because it did not see the 2 that T0 appended to "x": they cannot both be true (T0: client 0, 0.009s; T1: client 1, 0.004s)`},
		"half of a transaction of unknown outcome": {`
			1-? c0 txn x:+1 y:+2
			3-4 c1 txn x:1 -> done
			5-6 c1 txn y: -> done`,
			`T0 must come before T1, because T1 saw the 1 that T0 appended to "x"; T1 before T2, because it had ended when T2 began; and T2 before T0, because it did not see the 2 that T0 appended to "y": they cannot all be true (T0: client 0, 0.001s; T1: client 1, 0.004s; T2: client 1, 0.006s)`},
		"a number from nowhere": {`
			1-2 c0 txn x:+1 -> done
			3-4 c1 txn x:1,7 -> done`,
			`T1 saw a 7 in "x", which nobody appended (T1: client 1, 0.004s)`},
	})
}

func TestWhatIsNoListIsNotJudged(t *testing.T) {
	inconclusive(t, check.Isolation, `1-2 c0 txn x:1 -> done`, `no transaction appended anything`)
	inconclusive(t, check.Isolation, `
		1-2 c0 txn x:+1 -> done
		3-4 c0 txn x:+1 -> done`, `T0 and T1 both appended 1 to "x": the checker needs each number to be appended only once`)
	h := script(t, `1-2 c0 txn x:1+2 -> done`)
	h.Ops[0].Writes[0].Value = "2"
	require.Equal(t, `T0 read "1" from "x" and wrote "2": that is not an append to a list`, check.Isolation(h).Reason)
}

// toy is a database of lists, with a known level of isolation.
type toy struct {
	snapshots bool // a transaction reads everything as it was when it began
	reads     bool // it commits only if nobody has changed what it read, unless it asked for less
	writes    bool // it commits only if nobody has changed what it writes
	leaks     bool // now and then, a transaction that met a conflict is written anyway
	stale     bool // a transaction that only reads sees the past
	scattered bool // writes become visible one after another
	lists     int  // how many are in use at a time; 0 means 8

	now  int64
	keys map[string][]history.Item // all states of a list; Version is when each was written
}

func (d *toy) at(key string, when int64) history.Item {
	for _, it := range slices.Backward(d.keys[key]) {
		if int64(it.Version) <= when {
			return it
		}
	}
	return history.Item{Key: key}
}

func (d *toy) put(key, value string, when int64) {
	d.keys[key] = append(d.keys[key], history.Item{Key: key, Value: value, Version: uint64(when)})
}

// run has clients do n transactions with up to four keys each, and then reads everything.
func (d *toy) run(seed uint64, n int, levels ...string) *history.History {
	r := rand.New(rand.NewPCG(seed, 0))
	d.now, d.keys = 0, map[string][]history.Item{}
	h := &history.History{}
	type client struct {
		number, op int // op is -1 while it has none
		keys       []string
	}
	clients := make([]client, 6)
	for i := range clients {
		clients[i] = client{number: i, op: -1}
	}
	next := len(clients)
	for len(h.Ops) < n {
		d.now += 2
		c := &clients[r.IntN(len(clients))]
		if c.op < 0 {
			c.op = len(h.Ops)
			h.Ops = append(h.Ops, history.Op{ID: c.op, Client: c.number, Phase: "faults", Kind: history.Txn, Level: levels[r.IntN(len(levels))], Call: d.now})
			lists := cmp.Or(d.lists, 8)
			for _, k := range r.Perm(lists)[:1+r.IntN(min(lists, 4))] { // a list is left alone when it is long
				c.keys = append(c.keys, fmt.Sprint("x", k+lists*(len(h.Ops)/60)))
			}
			continue
		}
		op := &h.Ops[c.op]
		if len(op.Items) < len(c.keys) {
			when := d.now
			if d.snapshots {
				when = op.Call
			}
			if d.stale && c.op%3 == 0 {
				when -= 100
			}
			op.Items = append(op.Items, d.at(c.keys[len(op.Items)], when))
			continue
		}
		for i, it := range op.Items {
			if c.op%3 != 0 && (i == 0 || r.IntN(2) == 0) {
				op.Writes = append(op.Writes, history.Item{Key: it.Key, Value: strings.TrimSpace(it.Value + fmt.Sprint(" ", c.op))})
			}
		}
		d.commit(r, op)
		if op.Outcome == history.Unknown {
			c.number = next
			next++
		}
		c.op, c.keys = -1, nil
	}
	h.Ops = slices.DeleteFunc(h.Ops, func(op history.Op) bool { return op.Outcome == "" })
	last := history.Op{ID: n, Client: next, Phase: check.Quiet, Kind: history.Scan, Call: d.now + 50, Return: d.now + 51, Outcome: history.OK, Status: history.Done}
	for key := range d.keys {
		last.Items = append(last.Items, d.at(key, last.Call))
	}
	slices.SortFunc(last.Items, func(a, b history.Item) int { return cmp.Compare(a.Key, b.Key) })
	h.Ops = append(h.Ops, last)
	return h
}

func (d *toy) commit(r *rand.Rand, op *history.Op) {
	changed := func(items []history.Item) bool {
		return slices.ContainsFunc(items, func(it history.Item) bool {
			seen := slices.IndexFunc(op.Items, func(read history.Item) bool { return read.Key == it.Key })
			return d.at(it.Key, 1<<62).Version != op.Items[seen].Version
		})
	}
	op.Return, op.Outcome, op.Status, op.Version = d.now+1, history.OK, history.Done, uint64(d.now)
	if d.reads && op.Level == "" && len(op.Writes) > 0 && changed(op.Items) || d.writes && changed(op.Writes) {
		op.Status, op.Version = history.Conflict, 0
	}
	if op.Status == history.Done || d.leaks && r.IntN(20) == 0 {
		for i, w := range op.Writes {
			when := d.now
			if d.scattered {
				when += int64(10 * i)
			}
			d.put(w.Key, w.Value, when)
		}
	}
	if r.IntN(10) == 0 {
		op.Outcome, op.Status, op.Version = history.Unknown, "", 0
	}
}

func TestIsolationTellsTheLevelsApart(t *testing.T) {
	serializable := toy{snapshots: true, reads: true, writes: true}
	snapshot := toy{snapshots: true, writes: true}
	for name, c := range map[string]struct {
		toy    toy
		levels []string
		want   string // a phrase in the reasons of some seeds; "" if it must pass
	}{
		"serializable":              {serializable, []string{""}, ""},
		"both levels at once":       {serializable, []string{"", "snapshot"}, ""},
		"snapshot":                  {snapshot, []string{"snapshot"}, ""},
		"snapshot for serializable": {snapshot, []string{""}, "write skew"},
		"read committed":            {toy{writes: true}, []string{"snapshot"}, "read skew"},
		"loses updates":             {toy{snapshots: true}, []string{"snapshot"}, "one of the two updates was lost"},
		"shows what was refused":    {toy{snapshots: true, reads: true, writes: true, leaks: true}, []string{"", "snapshot"}, "it had aborted"},
		"readers in the past":       {toy{snapshots: true, reads: true, writes: true, stale: true}, []string{""}, "it had ended when"},
		"writes one after another":  {toy{snapshots: true, reads: true, writes: true, scattered: true}, []string{"snapshot"}, "read skew"},
	} {
		t.Run(name, func(t *testing.T) {
			said := false
			for seed := range uint64(20) {
				h := c.toy.run(seed, 400, c.levels...)
				found := check.Judge(h, check.Isolation)[0]
				want := check.Violation
				if c.want == "" {
					want = check.Pass
				}
				require.Equal(t, want, found.Verdict, "seed %d: %s", seed, found.Reason)
				said = said || strings.Contains(found.Reason, c.want)
			}
			require.True(t, said, "no seed shows it: %s", c.want)
		})
	}
}

// isolated is the oracle. It tries every order of the transactions' moments that time allows, with
// every choice for the transactions of unknown outcome. It is slow and simple.
func isolated(ops []history.Op) bool {
	const begun, over = 1, 2
	stages, lists := make([]int, len(ops)), map[string]string{}
	agree := func(items []history.Item) bool {
		return !slices.ContainsFunc(items, func(it history.Item) bool { return lists[it.Key] != it.Value })
	}
	var try func() bool
	try = func() bool {
		all := true
		for i, op := range ops {
			all = all && (op.Outcome == history.Unknown || op.Status == history.Conflict || stages[i] == over)
		}
		if all {
			return true
		}
		for i, op := range ops {
			tooEarly := slices.ContainsFunc(ops, func(o history.Op) bool {
				return o.Status == history.Done && o.Return < op.Call && stages[o.ID] != over
			})
			stage := stages[i]
			if stage == over || op.Status == history.Conflict || tooEarly {
				continue
			}
			var written []history.Item // these must not have changed since they were read
			for _, it := range op.Items {
				if slices.ContainsFunc(op.Writes, func(w history.Item) bool { return w.Key == it.Key }) {
					written = append(written, it)
				}
			}
			switch {
			case stage == begun && !agree(written), stage != begun && !agree(op.Items):
				continue
			case stage != begun && op.Level == "snapshot" && len(op.Writes) > 0:
				stages[i] = begun
			default:
				stages[i] = over
				for _, w := range op.Writes {
					lists[w.Key] = w.Value
				}
			}
			if try() {
				return true
			}
			if stages[i] == over {
				for _, it := range written {
					lists[it.Key] = it.Value
				}
			}
			stages[i] = stage
		}
		return false
	}
	return try()
}

func TestIsolationSaysWhatTheOracleSays(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	coin := func() bool { return r.IntN(3) > 0 }
	broken := 0
	for seed := range uint64(3000) {
		d := toy{snapshots: coin(), reads: coin(), writes: coin(), leaks: !coin(), stale: !coin(), scattered: !coin(), lists: 2 + r.IntN(2)}
		h := d.run(seed, 8+int(seed%6), "", "snapshot")
		h.Ops = h.Ops[:len(h.Ops)-1] // the scan
		for i := range h.Ops {
			h.Ops[i].ID = i
		}
		want := check.Pass
		if !isolated(h.Ops) {
			want = check.Violation
			broken++
		}
		f := check.Isolation(h)
		if f.Verdict != check.Inconclusive {
			require.Equal(t, want, f.Verdict, "seed %d: %s\n%s", seed, f.Reason, print(h.Ops))
		}
	}
	t.Logf("%d histories were wrong", broken)
	require.Greater(t, broken, 600)
}

func TestOthersSeeWhatATransactionDidToEachKey(t *testing.T) {
	others := map[string]check.Checker{"linearizability": linChecker, "versions": check.Versions, "scan": check.Scans,
		"durability": check.Durable, "session": check.Session, "sessions": check.Once}
	for name, c := range others {
		for seed := range uint64(20) {
			good := toy{snapshots: true, reads: true, writes: true}
			f := check.Judge(good.run(seed, 300, "", "snapshot"), c)[0]
			require.Equal(t, check.Pass, f.Verdict, "%s, seed %d: %s", name, seed, f.Reason)
		}
	}
	for name, want := range map[string]string{"linearizability": "had already been replaced", "sessions": "it was refused and applied"} {
		bad := toy{snapshots: true, leaks: true, writes: name == "sessions"}
		f := check.Judge(bad.run(1, 300, "snapshot"), others[name])[0]
		require.Equal(t, check.Violation, f.Verdict)
		require.Contains(t, f.Reason, want)
	}
}

func TestOthersSeeWhatATransactionDeletes(t *testing.T) {
	h := script(t, `
		1-2 c0 put x 7 -> done 1
		3-4 c1 txn -> done
		5-6 c0 get x -> absent`)
	h.Ops[1].Version, h.Ops[1].Items, h.Ops[1].Writes = 2, []history.Item{{Key: "x", Value: "7", Version: 1}}, []history.Item{{Key: "x", Deleted: true}}
	for _, f := range check.Judge(h, linChecker, check.Versions, check.Scans, check.Session, check.Once) {
		require.Equal(t, check.Pass, f.Verdict, f.Reason)
	}
	h.Ops[1].Status, h.Ops[1].Version = history.Conflict, 0
	require.Equal(t, check.Violation, linChecker(h).Verdict)
}

// A transaction should cost the same in a run that is ten times as long.
func BenchmarkIsolation(b *testing.B) {
	d := toy{snapshots: true, reads: true, writes: true}
	for _, n := range []int{3000, 30000} {
		h := d.run(1, n, "", "snapshot")
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				require.Equal(b, check.Pass, check.Isolation(h).Verdict)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/txn")
		})
	}
}
