package bench

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// Report is what a run found. Its JSON form is stable.
type Report struct {
	Machine     Machine  `json:"machine"`
	Settings    Settings `json:"settings"`
	Comparisons []Result `json:"comparisons"`
	OK          bool     `json:"ok"` // no aim was missed
}

// Settings describes how a measurement was made.
type Settings struct {
	Full        bool    `json:"full"`
	ValueBytes  int     `json:"value_bytes"`
	Keys        int     `json:"keys"`
	Connections int     `json:"connections"`
	FileSystem  string  `json:"file_system,omitempty"` // the file system's name; "" if nothing was on a disk
	SyncMS      float64 `json:"sync_ms,omitempty"`     // median time of a bare append with its fsync
}

// String describes the settings in one line.
func (s Settings) String() string {
	text := fmt.Sprintf("values of %d bytes, %d keys", s.ValueBytes, s.Keys)
	if s.Full {
		text += ", long rounds"
	}
	if s.FileSystem != "" {
		text += fmt.Sprintf("; files on %s, where an append with its fsync takes %.2f ms", s.FileSystem, s.SyncMS)
	}
	return text
}

// Result is what one comparison found. All numbers are medians over its rounds, except the ratio's
// Min and Max.
type Result struct {
	Name    string  `json:"name"`
	What    string  `json:"what"` // a one-line description
	Ours    Side    `json:"ours"`
	Bare    Side    `json:"bare"`
	Ratio   Ratio   `json:"ratio"`
	Aim     *Aim    `json:"aim,omitempty"`
	Verdict Verdict `json:"verdict"`
	Why     string  `json:"why,omitempty"` // the reason, if it was skipped
}

// Side is what one side did.
type Side struct {
	Name string `json:"name"`
	Numbers
}

// Ratio is ours divided by bare. For time, latency and memory, less is better; for throughput, more
// is better.
type Ratio struct {
	Of     string  `json:"of"` // "time", "latency", "memory" or "throughput"
	Median float64 `json:"median"`
	Min    float64 `json:"min"`
	Max    float64 `json:"max"`
	Rounds int     `json:"rounds"`
}

// Verdict is the outcome of an aim.
type Verdict string

// The verdicts.
const (
	Met     Verdict = "ok"
	Missed  Verdict = "missed"
	Shown   Verdict = "shown"   // there is no aim
	Skipped Verdict = "skipped" // this machine lacks something the comparison needs
)

// Aim is what we hope for, from a ratio or from our side. The zero Aim means no aim.
type Aim struct {
	AtMost  float64 `json:"at_most,omitempty"`
	AtLeast float64 `json:"at_least,omitempty"`
	// Limits for our side alone. Allocs is a maximum; the others are minimums.
	Allocs           float64 `json:"allocs_per_op,omitempty"`
	WritesPerSync    float64 `json:"writes_per_sync,omitempty"`
	RecordsPerSecond float64 `json:"records_per_second,omitempty"`
}

func (a Aim) judge(r Result) Verdict {
	switch {
	case a == Aim{}:
		return Shown
	case a.AtMost > 0 && r.Ratio.Median > a.AtMost,
		a.Allocs > 0 && r.Ours.AllocsPerOp > a.Allocs,
		r.Ratio.Median < a.AtLeast,
		r.Ours.WritesPerSync < a.WritesPerSync,
		r.Ours.RecordsPerSecond < a.RecordsPerSecond:
		return Missed
	}
	return Met
}

// result sums up the samples of c, unless it was skipped.
func (c comparison) result(sides []side, samples [][]Numbers, skipped error) Result {
	r := Result{Name: c.name, What: c.what}
	if c.aim != (Aim{}) {
		r.Aim = &c.aim
	}
	if skipped != nil {
		r.Verdict, r.Why = Skipped, skipped.Error()
		return r
	}
	r.Ours, r.Bare = Side{sides[0].name, medians(samples[0])}, Side{sides[1].name, medians(samples[1])}
	var ratios []float64
	for i, ours := range samples[0] {
		ratios = append(ratios, c.unit.size(ours)/c.unit.size(samples[1][i]))
	}
	r.Ratio = Ratio{Of: c.unit.of, Median: median(ratios), Min: slices.Min(ratios), Max: slices.Max(ratios), Rounds: len(ratios)}
	r.Verdict = c.aim.judge(r)
	return r
}

func (r *Report) add(one Result) {
	r.Comparisons = append(r.Comparisons, one)
	r.OK = r.OK && one.Verdict != Missed
}

// list collects descriptions of numbers.
type list []string

// add appends the formatted text if number was measured, that is, if it is above 0.
func (l *list) add(number float64, format string, args ...any) {
	if number > 0 {
		*l = append(*l, fmt.Sprintf(format, args...))
	}
}

func (l list) String() string { return strings.Join(l, ", ") }

func allocations(n float64) string {
	if n == 1 {
		return "1 alloc"
	}
	return fmt.Sprintf("%g allocs", n)
}

// String formats the aim for a table.
func (a *Aim) String() string {
	if a == nil {
		return "–"
	}
	var l list
	l.add(a.AtMost, "≤ %g", a.AtMost)
	l.add(a.AtLeast, "≥ %g", a.AtLeast)
	l.add(a.Allocs, "%s", allocations(a.Allocs))
	l.add(a.WritesPerSync, "≥ %g writes a sync", a.WritesPerSync)
	l.add(a.RecordsPerSecond, "≥ %gM/s", a.RecordsPerSecond/1e6)
	return l.String()
}

// String formats the numbers for a table.
func (n Numbers) String() string {
	var l list
	l.add(n.NsPerOp, "%s", inUnits(n.NsPerOp))
	l.add(n.AllocsPerOp, "%s", allocations(n.AllocsPerOp))
	l.add(n.PerSecond, "%.1fk/s", n.PerSecond/1000)
	l.add(n.P50, "%.2f / %.2f ms", n.P50, n.P99)
	l.add(n.WritesPerSync, "%.1f writes a sync", n.WritesPerSync)
	l.add(n.RecordsPerSecond, "%.2fM/s", n.RecordsPerSecond/1e6)
	l.add(n.PeakBytes, "%.1f MiB", n.PeakBytes/(1<<20))
	l.add(n.DiskBytes, "%.1f MiB on disk", n.DiskBytes/(1<<20))
	l.add(n.SentBytes, "%.1f MiB sent", n.SentBytes/(1<<20))
	l.add(n.SecondsPerSecond, "%.0f s/s with %.0f operations in each", n.SecondsPerSecond, n.OpsPerSecond)
	return l.String()
}

// inUnits formats nanoseconds in a suitable unit.
func inUnits(ns float64) string {
	switch {
	case ns < 10e3:
		return fmt.Sprintf("%.0f ns", ns)
	case ns < 1e6:
		return fmt.Sprintf("%.0f µs", ns/1e3)
	case ns < 10e6:
		return fmt.Sprintf("%.1f ms", ns/1e6)
	case ns < 1e9:
		return fmt.Sprintf("%.0f ms", ns/1e6)
	}
	return fmt.Sprintf("%.2f s", ns/1e9)
}

// String formats the ratio for a table.
func (r Ratio) String() string {
	return fmt.Sprintf("%s (%s–%s)", times(r.Median), times(r.Min), times(r.Max))
}

// times formats a ratio. A very small ratio becomes a fraction, so that it does not look like zero.
func times(ratio float64) string {
	if ratio < 0.01 {
		return fmt.Sprintf("1/%.0f", 1/ratio)
	}
	return fmt.Sprintf("%.2f", ratio)
}

// table is rows of cells. The first row holds the headings.
type table [][]string

// write writes the table for people.
func (t table) write(w io.Writer) {
	rows := slicesx.Map(t, func(cells []string) string { return strings.Join(cells, "\t") })
	fmt.Fprintln(w, strings.Join(plain.Align(rows), "\n"))
}

// markdown returns the table in Markdown, with line as a caption above it.
func (t table) markdown(line string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s.\n\n", line)
	for i, cells := range t {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
		if i == 0 {
			fmt.Fprintf(&b, "|%s\n", strings.Repeat(" --- |", len(cells)))
		}
	}
	return b.String()
}

// ratioCell formats r's ratio so that it agrees with the rest of its row. Where a row shows both
// rates and latencies, a reader expects the ratio of the rates. And a ratio that has missed its aim
// must not look as if it had met it, once it is rounded.
func (r Result) ratioCell() string {
	cell := r.Ratio.String()
	if r.Aim != nil {
		median := r.Ratio.Median
		switch {
		case median < r.Aim.AtLeast && times(median) == times(r.Aim.AtLeast):
			cell = "just under " + cell
		case r.Aim.AtMost > 0 && median > r.Aim.AtMost && times(median) == times(r.Aim.AtMost):
			cell = "just over " + cell
		}
	}
	if r.Ratio.Of == waits.of {
		cell += ", of latency"
	}
	return cell
}

func (r *Report) table() table {
	t := table{{"name", "ours", "compared with", "ratio (min–max)", "aim", "verdict"}}
	for _, one := range r.Comparisons {
		ours, bare, ratio := one.Ours.String(), one.Bare.String(), one.ratioCell()
		if one.Verdict == Skipped {
			ours, bare, ratio = "–", "–", "–"
		}
		t = append(t, []string{one.Name, ours, bare, ratio, one.Aim.String(), string(one.Verdict)})
	}
	return t
}

// WriteTable writes the report for people.
func (r *Report) WriteTable(w io.Writer) {
	fmt.Fprintf(w, "%s\n%s\n\n", r.Machine, r.Settings)
	r.table().write(w)
	fmt.Fprintln(w)
	for _, one := range r.Comparisons {
		if one.Verdict == Skipped {
			fmt.Fprintf(w, "%s: %s; %s\n", one.Name, one.Why, one.What)
		} else {
			fmt.Fprintf(w, "%s: %s against %s; %s\n", one.Name, one.Ours.Name, one.Bare.Name, one.What)
		}
	}
	fmt.Fprintf(w, "\n%s\n", r.Summary())
}

// Markdown returns the report as a piece of a Markdown page.
func (r *Report) Markdown() string {
	return r.table().markdown(fmt.Sprintf("%s; %s", r.Machine, r.Settings))
}

// Summary says in a sentence or two what came out.
func (r *Report) Summary() string {
	aims := slicesx.Count(r.Comparisons, func(one Result) bool { return one.Aim != nil && one.Verdict != Skipped })
	missed := slicesx.Count(r.Comparisons, func(one Result) bool { return one.Verdict == Missed })
	switch {
	case aims == 0:
		return "Nothing here has an aim."
	case missed == 0:
		return "Every aim is met."
	}
	return fmt.Sprintf("%d of %d aims missed. A busy machine can cause that: everything else that runs\n"+
		"here shares the CPUs. Run it again, with -full for more and longer rounds, before\nyou believe it.", missed, aims)
}
