package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"

	"zeyrho/harness/bench"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/gocmd"
	"zeyrho/harness/util/progress"
)

const benchText = `Benchmarks each step against a minimal baseline that does the same job, and
prints the ratios. The two alternate, round by round, in one run on one machine,
so noise affects both alike. A ratio is the median over the rounds, with the
minimum and maximum next to it. All other numbers are medians too.

  kv-*, mapped-*, sharded-*  Go benchmarks of the steps: nanoseconds (lower is
                             better) and allocations per operation
  http-*                     step 03 and a bare net/http server, each a process of
                             its own on the loopback interface, under the same
                             clients: requests a second (higher is better), and the
                             median and 99th-percentile latency
  durable-*                  the same with step 04, whose writes wait for a disk: 64
                             clients against the bare server, which has no disk, and
                             against Redis, where it is installed; and one client
  recover-*                  step 04 reads its journal, on one CPU: records a second,
                             and peak memory with a journal ten times as long
  sim-*                      the simulator, on one CPU: simulated seconds a second
  etcd-*                     three nodes of step 07 against three of etcd, if it can be
                             built: writes, linearizable reads and transactions, with
                             shared messages and with the ordinary client
  replicated-*               three nodes of step 05 against step 04, for each
                             acknowledgement mode, with 1 and with 64 clients; and
                             reads, at the leader and at a follower
  freeze-*, snapshot-*       what a snapshot of step 06 blocks, and for how long
  restart-*, join-*          step 06 against step 05, after 10,000 to a million writes:
                             a restart from the disk, and a new node joining

-failover compares nothing: it kills one leader of step 07 after another, and
measures the failover time of each method.

With -curve the steps are measured with more and more clients, or after
more and more writes. make refresh redraws the pages' charts from what -curve,
or -failover with -json, has written to docs/assets.

The exit status is 1 if a target is missed. A busy machine can cause that, so
rerun the benchmark before you believe it.`

func runBench(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("bench", benchText)
	var o bench.Options
	fs.BoolVar(&o.Full, "full", false, "three times as many rounds, twice as long")
	fs.StringVar(&o.Only, "only", "", "only comparisons whose `name` begins with this, such as http or kv-get")
	fs.IntVar(&o.Value, "value", 100, "size of a value, in `bytes`")
	fs.IntVar(&o.Keys, "keys", 1000, "number of keys")
	fs.IntVar(&o.Connections, "connections", 16, "connections to step 03, with one request at a time on each")
	fs.StringVar(&o.Dir, "dir", "", "put files in this `directory`, on the disk to be measured (default: the\ntemporary directory, or the cache directory if the former is in memory)")
	jsonTo := fs.String("json", "", "write the results as JSON to this `file` (- for standard output)")
	curve := fs.String("curve", "", "measure only a curve, and write it to this `file`")
	of := fs.String("of", "group-commit", "with -curve, `what`: group-commit (step 04, 1 to 128 clients), acks (step 05, each acknowledgement mode,\n1 to 64 clients) or growth (steps 05 and 06, after up to a million writes)")
	profileTo := fs.String("cpuprofile", "", "write a CPU profile of the harness and the Go benchmarks to this `file`, for go tool pprof")
	failover := fs.Bool("failover", false, "only measure step 07's failover: kill 20 leaders per method, or 100 with -full")
	page := fs.String("markdown", "", "also refresh the table in this `file`, such as docs/bench.md")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	place := "bench" // the table's place on a page
	switch {
	case *failover && (o.Only != "" || *curve != "" || *profileTo != ""):
		return cmdline.ExitUsage, errors.New("-failover can only be combined with -full, -dir, -json and -markdown")
	case *page != "" && o.Only != "":
		return cmdline.ExitUsage, errors.New("-markdown needs the whole table; remove -only")
	case *curve == "" && *of != "group-commit":
		return cmdline.ExitUsage, errors.New("-of requires -curve")
	case *curve != "" && (o.Only != "" || *page != "" || *jsonTo != "" || *profileTo != ""):
		return cmdline.ExitUsage, errors.New("-curve can only be combined with -of, -full, -value, -keys and -dir")
	case *failover:
		place = "failover"
	}
	if *page != "" {
		if err := bench.Refresh(*page, place, nil); err != nil {
			return cmdline.ExitUsage, err
		}
	}
	p := progress.New(0)
	o.Progress = benchProgress(p)
	var f benchResult
	var err error
	switch {
	case *failover:
		f, err = bench.RunFailover(ctx, o)
	case *curve != "":
		f, err = bench.RunSeries(ctx, o, *of)
	case *profileTo != "":
		f, err = profiled(ctx, o, *profileTo)
	default:
		f, err = bench.Run(ctx, o)
	}
	p.Clear()
	if r, ok := f.(*bench.Report); ok && r != nil && err != nil {
		showUnfinished(r, *jsonTo)
	}
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return publish(f, cmp.Or(*jsonTo, *curve), *page, place)
}

// benchProgress returns the function that reports progress: in the line p, if that is shown.
func benchProgress(p *progress.Bar) func(done, total int, name string) {
	if !p.Shown() {
		return announce(os.Stderr)
	}
	return func(done, total int, name string) {
		p.SetTotal(total)
		p.Show(done, name)
	}
}

// announce returns the progress for a pipe or a file: one line when a measurement begins.
func announce(w io.Writer) func(done, total int, name string) {
	begun := map[string]bool{}
	return func(_, _ int, name string) {
		if !begun[name] {
			begun[name] = true
			fmt.Fprintln(w, "measuring", name)
		}
	}
}

// showUnfinished prints what was measured before a run ended early. No file gets half a table.
func showUnfinished(r *bench.Report, jsonTo string) {
	w := os.Stdout
	if jsonTo == "-" {
		w = os.Stderr
	}
	fmt.Fprint(w, "\nThe run ended early. Results so far:\n\n")
	r.WriteTable(w)
}

// publish prints the results, writes them to a JSON file and to their place on a page if these
// are named. It returns the exit status.
func publish(f benchResult, file, page, place string) (int, error) {
	if file != "-" {
		f.WriteTable(os.Stdout)
	}
	err := writeJSON(file, f)
	if err == nil && page != "" {
		err = bench.Refresh(page, place, f.(interface{ Markdown() string }).Markdown)
	}
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if r, ok := f.(*bench.Report); ok && !r.OK {
		return cmdline.ExitViolation, nil
	}
	return cmdline.ExitOK, nil
}

// benchResult is what a measurement found.
type benchResult interface{ WriteTable(io.Writer) }

// profiled runs the comparisons and writes one CPU profile of this process and of the Go
// benchmarks that it starts.
func profiled(ctx context.Context, o bench.Options, file string) (*bench.Report, error) {
	own, err := os.Create(file)
	if err != nil {
		return nil, err
	}
	defer own.Close()
	if o.Profiles, err = os.MkdirTemp("", "zeyrho-profiles-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(o.Profiles)
	if err := pprof.StartCPUProfile(own); err != nil {
		return nil, err
	}
	r, err := bench.Run(ctx, o)
	pprof.StopCPUProfile()
	others, _ := filepath.Glob(filepath.Join(o.Profiles, "*", "cpu")) // the pattern is valid
	if err != nil || len(others) == 0 {
		return r, err
	}
	merge := append([]string{"tool", "pprof", "-proto", "-symbolize=none", "-output", file, file}, others...)
	if _, err := gocmd.In(".").Run(ctx, merge...); err != nil {
		return nil, fmt.Errorf("merge the profiles: %w", err)
	}
	return r, nil
}
