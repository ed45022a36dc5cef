package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/report"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
)

// small returns a bench for trying things out, not for timing them.
func small(t *testing.T) *bench {
	b, err := newBench(t.Context(), Options{Keys: 10, Value: 20, Connections: 3, Progress: func(int, int, string) {}})
	require.NoError(t, err)
	t.Cleanup(b.close)
	return b
}

func TestEveryComparisonCanBeMade(t *testing.T) {
	b := small(t)
	tried := map[string]bool{}
	for _, c := range comparisons() {
		kind, _, _ := strings.Cut(c.name, "-")
		if strings.HasSuffix(c.name, "-1m") { // the same code as with fewer, only slower
			continue
		}
		long := tried[kind] || kind == "etcd"
		tried[kind] = true
		c.unit.pace = pace{rounds: 2, length: time.Millisecond, cold: true}
		t.Run(c.name, func(t *testing.T) {
			if long && !slow.Full() {
				t.Skip("one comparison of each kind is made, and building etcd takes minutes: FULL=1")
			}
			r, err := b.compare(t.Context(), c)
			require.NoError(t, err)
			if r.Verdict == Skipped {
				t.Skip(r.Why)
			}
			assert.Equal(t, 2, r.Ratio.Rounds)
			assert.Positive(t, r.Ratio.Min)
			assert.LessOrEqual(t, r.Ratio.Min, r.Ratio.Median)
			assert.GreaterOrEqual(t, r.Ratio.Max, r.Ratio.Median)
			assert.NotEmpty(t, r.Ours.String())
			assert.NotEmpty(t, r.Bare.String())
			if c.aim.WritesPerSync > 0 {
				assert.Greater(t, r.Ours.WritesPerSync, 1.0)
			}
			assert.Empty(t, b.ends)
		})
	}
}

func TestTheSidesTakeTurnsInGoingFirst(t *testing.T) {
	var order []string
	named := func(name string) side {
		return side{name, func(context.Context, time.Duration) Numbers {
			order = append(order, name)
			return Numbers{NsPerOp: float64(len(order))}
		}}
	}
	samples := small(t).takeTurns(t.Context(), pace{rounds: 2, length: time.Second}, []side{named("ours"), named("bare")})
	assert.Equal(t, strings.Repeat("ours bare bare ours ", 3), strings.Join(order, " ")+" ")
	warm := float64(2 * warmUps)
	assert.Equal(t, [][]Numbers{{{NsPerOp: warm + 1}, {NsPerOp: warm + 4}}, {{NsPerOp: warm + 2}, {NsPerOp: warm + 3}}}, samples, "without the warm-up rounds")
}

func TestWhatCannotBeMeasuredIsAnError(t *testing.T) {
	try := func(ctx context.Context, take take) (err error) {
		defer catch(&err)
		small(t).takeTurns(ctx, pace{rounds: 2, length: time.Second}, []side{{"it", take}})
		return nil
	}
	require.EqualError(t, try(t.Context(), func(context.Context, time.Duration) Numbers { return got(Numbers{}, errors.New("no")) }), "it: no")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, try(ctx, func(context.Context, time.Duration) Numbers { return Numbers{} }), context.Canceled)
	require.PanicsWithValue(t, "a bug", func() { _ = try(t.Context(), func(context.Context, time.Duration) Numbers { panic("a bug") }) })
}

func TestAnInterruptedRunKeepsWhatItHasMeasured(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	steady := func(context.Context, *bench) side {
		return side{"steady", func(context.Context, time.Duration) Numbers { return Numbers{NsPerOp: 1} }}
	}
	first := comparisons()[0]
	first.ours, first.bare = steady, steady
	second := first
	second.ours = func(ctx context.Context, b *bench) side {
		interrupt()
		return steady(ctx, b)
	}
	report, err := small(t).compareAll(ctx, []comparison{first, second})
	require.ErrorIs(t, err, context.Canceled)
	assert.Len(t, report.Comparisons, 1)
}

func TestTheMetricsOfAGoBenchmarkAreRead(t *testing.T) {
	n, err := metrics("goos: linux\nBenchmarkGet/ours-2 \t 1000\t 90.5 ns/op\t 1.020 mallocs/op\t 112 B/op\nPASS\n")
	require.NoError(t, err)
	assert.Equal(t, Numbers{NsPerOp: 90.5, AllocsPerOp: 1.02}, n)
	_, err = metrics("PASS\n")
	require.ErrorContains(t, err, "reported nothing", "as when a benchmark has been renamed")
}

func TestTheMedianIsTheMiddle(t *testing.T) {
	assert.Equal(t, 2.0, median([]float64{9, 1, 2}))
	assert.Equal(t, 2.5, median([]float64{9, 1, 2, 3}))
	assert.Equal(t, Numbers{P50: 2, P99: 3}, medians([]Numbers{{P50: 1, P99: 3}, {P50: 2, P99: 9}, {P50: 7, P99: 2}}))
}

func TestOptionsThatMakeNoSenseAreRefused(t *testing.T) {
	for want, change := range map[string]func(o *Options){
		"value: 2097152 is not": func(o *Options) { o.Value = 2 << 20 },
		"keys: 0 is not":        func(o *Options) { o.Keys = 0 },
		"connections: 65 is":    func(o *Options) { o.Connections = 65 },
		"MiB":                   func(o *Options) { o.Keys, o.Value = 1_000_000, 1<<20 },
		"there are kv-get, ":    func(o *Options) { o.Only = "nonsense" },
	} {
		o := small(t).Options
		change(&o)
		_, err := Run(t.Context(), o)
		require.ErrorContains(t, err, want)
	}
}

// took returns the result of a comparison whose sides took the given nanoseconds in each round. The
// samples hold them both as times and as rates.
func took(c comparison, ours, bare []float64) Result {
	samples := make([][]Numbers, 2)
	for i, side := range [][]float64{ours, bare} {
		for _, ns := range side {
			rate := 1e9 / ns
			samples[i] = append(samples[i], Numbers{NsPerOp: ns, AllocsPerOp: 1, PerSecond: rate, RecordsPerSecond: rate})
		}
	}
	return c.result([]side{{name: "a"}, {name: "b"}}, samples, nil)
}

func TestARatioIsTheMedianOfTheRounds(t *testing.T) {
	r := took(comparison{unit: operations}, []float64{2, 3, 1000}, []float64{1, 2, 1})
	assert.Equal(t, Ratio{Of: "time", Median: 2, Min: 1.5, Max: 1000, Rounds: 3}, r.Ratio)
	assert.Equal(t, 3.0, r.Ours.NsPerOp)
	r = took(comparison{unit: requests}, []float64{2, 4, 1000}, []float64{1, 2, 1})
	assert.Equal(t, Ratio{Of: "throughput", Median: 0.5, Min: 0.001, Max: 0.5, Rounds: 3}, r.Ratio)
}

func TestAnAimIsMetOrMissed(t *testing.T) {
	for _, c := range []struct {
		aim  Aim
		unit unit
		ours float64 // nanoseconds, and the other side takes 100
		want Verdict
	}{
		{Aim{}, operations, 1000, Shown},
		{Aim{AtMost: 2}, operations, 200, Met},
		{Aim{AtMost: 2}, operations, 201, Missed},
		{Aim{AtMost: 2, Allocs: 1}, operations, 100, Met},
		{Aim{AtMost: 2, Allocs: 0.5}, operations, 100, Missed},
		{Aim{AtLeast: 0.8}, requests, 125, Met},
		{Aim{AtLeast: 0.8}, requests, 126, Missed},
		{Aim{RecordsPerSecond: 1e7}, records, 100, Met},
		{Aim{RecordsPerSecond: 1e7}, records, 101, Missed},
		{Aim{WritesPerSync: 16}, requests, 100, Missed}, // the number of writes per sync is unknown
	} {
		r := took(comparison{aim: c.aim, unit: c.unit}, []float64{c.ours}, []float64{100})
		assert.Equal(t, c.want, r.Verdict, "%+v", c)
	}
}

// example returns a report that has everything a report can have.
func example() *Report {
	r := &Report{
		Machine:  Machine{Go: "go1.26", OS: "linux", Arch: "amd64", CPUs: 2, GOMAXPROCS: 2},
		Settings: Settings{ValueBytes: 100, Keys: 1000, Connections: 16}, OK: true,
	}
	loops := [][]Numbers{{{NsPerOp: 30, AllocsPerOp: 1}}, {{NsPerOp: 20, AllocsPerOp: 2}}}
	answers := [][]Numbers{{{PerSecond: 25_000, P50: 0.6, P99: 5}}, {{PerSecond: 50_000, P50: 0.4, P99: 2}}}
	r.add(comparison{name: "one", what: "in a loop", unit: operations, aim: Aim{AtMost: 2, Allocs: 1}}.
		result([]side{{name: "this"}, {name: "that"}}, loops, nil))
	r.add(comparison{name: "two", what: "over HTTP", unit: requests, aim: Aim{AtLeast: 0.8}}.
		result([]side{{name: "him"}, {name: "her"}}, answers, nil))
	r.add(comparison{name: "three", what: "no aim", unit: operations}.
		result([]side{{name: "x"}, {name: "y"}}, loops, nil))
	return r
}

func TestTheTableSaysWhatCameOut(t *testing.T) {
	var out bytes.Buffer
	example().WriteTable(&out)
	assert.Equal(t, `unknown CPU, 2 CPUs, GOMAXPROCS 2, go1.26 linux/amd64
values of 100 bytes, 1000 keys

name   ours                     compared with            ratio (min–max)   aim           verdict
one    30 ns, 1 alloc           20 ns, 2 allocs          1.50 (1.50–1.50)  ≤ 2, 1 alloc  ok
two    25.0k/s, 0.60 / 5.00 ms  50.0k/s, 0.40 / 2.00 ms  0.50 (0.50–0.50)  ≥ 0.8         missed
three  30 ns, 1 alloc           20 ns, 2 allocs          1.50 (1.50–1.50)  –             shown

one: this against that; in a loop
two: him against her; over HTTP
three: x against y; no aim

1 of 2 aims missed. A busy machine can cause that: everything else that runs
here shares the CPUs. Run it again, with -full for more and longer rounds, before
you believe it.
`, out.String())
}

func TestWhatIsNotHereIsSkippedAndSaysWhy(t *testing.T) {
	absent := fmt.Errorf("%w: no redis here", errSkipped)
	r := &Report{OK: true}
	c := comparison{name: "one", what: "a race", aim: Aim{AtLeast: 0.8}, unit: operations}
	for _, c.bare = range []source{
		func(context.Context, *bench) side { return got(side{}, absent) },
		func(context.Context, *bench) side {
			return side{"it", func(context.Context, time.Duration) Numbers { return got(Numbers{}, absent) }}
		},
	} {
		c.ours = c.bare
		one, err := small(t).compare(t.Context(), c)
		require.NoError(t, err)
		r.add(one)
	}
	assert.True(t, r.OK)
	assert.Equal(t, "Nothing here has an aim.", r.Summary(), "that could be missed")
	var out bytes.Buffer
	r.WriteTable(&out)
	assert.Contains(t, out.String(), "one   –     –              –                ≥ 0.8  skipped\n")
	assert.Contains(t, out.String(), "one: it: skipped: no redis here; a race\n")
}

func TestWithoutTheNetworkEtcdIsSkippedAndALineSaysWhy(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	err := func() (err error) {
		defer catch(&err)
		buildEtcd(t.Context())
		return nil
	}()
	require.ErrorIs(t, err, errSkipped)
	require.Regexp(t, "^skipped: etcd cannot be built, .*GOPROXY=off$", err.Error())
}

func TestASideSaysWhatItsUnitCounts(t *testing.T) {
	for want, s := range map[string]Numbers{
		"2.5k/s, 0.50 / 1.00 ms, 18.0 writes a sync": {PerSecond: 2500, P50: 0.5, P99: 1, WritesPerSync: 18},
		"0.50 / 1.00 ms": {P50: 0.5, P99: 1},
		"2.50M/s":        {RecordsPerSecond: 2.5e6},
		"1.5 MiB":        {PeakBytes: 1.5 * (1 << 20)},
	} {
		assert.Equal(t, want, s.String())
	}
}

func TestTheSummaryKnowsThreeCases(t *testing.T) {
	r := example()
	assert.False(t, r.OK)
	r.Comparisons = r.Comparisons[:1]
	assert.Equal(t, "Every aim is met.", r.Summary())
	r.Comparisons = nil
	assert.Equal(t, "Nothing here has an aim.", r.Summary())
}

func TestTheJSONHoldsTheSameFacts(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, report.WriteJSON(&out, example()))
	var back Report
	require.NoError(t, json.Unmarshal(out.Bytes(), &back))
	assert.Equal(t, example(), &back)
	for _, fact := range []string{`"verdict": "missed"`, `"at_least": 0.8`, `"p99_ms": 5`, `"of": "throughput"`, `"ok": false`} {
		assert.Contains(t, out.String(), fact)
	}
}

func TestAPageGetsItsTableBetweenTheMarks(t *testing.T) {
	page := filepath.Join(t.TempDir(), "page.md")
	write := func(text string) { require.NoError(t, os.WriteFile(page, []byte(text), 0o644)) }
	const begin, end = "<!-- bench: begin -->\n", "<!-- bench: end -->\n"
	for _, bad := range []string{"no marks\n", begin + "no end\n", end + begin} {
		write(bad)
		require.ErrorContains(t, Refresh(page, "bench", nil), "needs a place")
		require.ErrorContains(t, Refresh(page, "bench", example().Markdown), "needs a place")
	}
	write("before\n" + begin + "old\n" + end + "after\n")
	require.NoError(t, Refresh(page, "bench", nil))
	for range 2 { // a second refresh changes nothing
		require.NoError(t, Refresh(page, "bench", example().Markdown))
	}
	got := testdir.Text(t, page)
	assert.Equal(t, "before\n"+begin+"\n"+example().Markdown()+"\n"+end+"after\n", got)
	assert.Contains(t, got, "| --- | --- |")
	assert.Contains(t, got, "| one | 30 ns, 1 alloc | 20 ns, 2 allocs | 1.50 (1.50–1.50) | ≤ 2, 1 alloc | ok |\n")
	require.ErrorIs(t, Refresh(page+"x", "bench", nil), os.ErrNotExist)
}

// The commands must be able to refresh the pages in docs.
func TestThePagesOfTheDocumentsHaveTheirMarks(t *testing.T) {
	root, err := real.Root(".")
	require.NoError(t, err)
	require.NoError(t, Refresh(filepath.Join(root, "docs", "bench.md"), "bench", nil))
	require.NoError(t, Refresh(filepath.Join(root, "docs", "control-plane.md"), "failover", nil))
}
