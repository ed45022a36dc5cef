// Package bench measures each step against the barest program that does the same job, for make bench.
//
// A number of nanoseconds says more about a machine than about a program, so nothing is measured
// alone. Two sides take turns in one run, round by round, and swap places after each round.
// Whatever disturbs the machine for a while disturbs both.
//
// Each round gives a ratio, and the result is their median. A few bad rounds do not move it; the
// smallest and the largest ratio show how bad they were.
//
// Code that runs within one process is measured by Go benchmarks in its own package;
// see suite. Servers are measured by one load generator, clients.Take.
//
// Some comparisons have an aim. An aim is never a test: on a busy machine a good program can miss
// it.
package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/bench/clients"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/01-map/kv"
)

// Options selects what to measure and for how long.
type Options struct {
	Full        bool   // longer rounds, and more of them
	Only        string // only comparisons whose names begin with this
	Value       int    // size of a value, in bytes
	Keys        int
	Connections int    // connections to step 03, each with one request at a time
	Dir         string // where files go; "" means a directory for temporary files
	Profiles    string // if set, each run of a Go benchmark writes a CPU profile to Profiles/*/cpu
	// Progress is called to report how far the named measurement has got.
	Progress func(done, total int, name string)
}

// check refuses what cannot be measured.
func (o Options) check() error {
	for _, f := range []struct {
		name       string
		value, top int
	}{
		{"value", o.Value, kv.MaxValue},
		{"keys", o.Keys, 1_000_000},
		{"connections", o.Connections, 64}, // step 03 serves 64 at a time and refuses the rest, and a refusal is quick
	} {
		if f.value < 1 || f.value > f.top {
			return fmt.Errorf("%s: %d is not between 1 and %d", f.name, f.value, f.top)
		}
	}
	if o.Keys*o.Value > 1<<30 {
		return fmt.Errorf("%d keys with %d bytes each would take %d MiB, several times over", o.Keys, o.Value, o.Keys*o.Value>>20)
	}
	return nil
}

// comparison is two sides and an aim.
type comparison struct {
	name       string
	what       string // a one-line description
	unit       unit   // what is counted
	aim        Aim
	cpus       int // CPUs for this process and for each that it starts; 0 means all
	ours, bare source
}

// source prepares a side and registers its clean-up with b.after. An error that wraps errSkipped,
// here or in a take, means that this machine lacks something the side needs.
type source func(ctx context.Context, b *bench) side

// errSkipped is wrapped when something cannot be compared here.
var errSkipped = errors.New("skipped")

// selected returns the comparisons whose names begin with only.
func selected(only string) ([]comparison, error) {
	list := slicesx.Filter(comparisons(), func(c comparison) bool { return strings.HasPrefix(c.name, only) })
	if len(list) == 0 {
		names := slicesx.Map(comparisons(), func(c comparison) string { return c.name })
		return nil, fmt.Errorf("no comparison begins with %q; there are %s", only, strings.Join(names, ", "))
	}
	return list, nil
}

// bench is what the comparisons of a run share.
type bench struct {
	Options
	settings Settings
	keys     []string
	value    []byte
	world    *real.World
	scratch  string // where the files of the run are; "" until it is needed
	doing    string // what is being measured now
	ends     []func()
	tests    map[string]string // the test programs built so far, by package
}

func newBench(ctx context.Context, o Options) (*bench, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	return &bench{
		Options: o, settings: Settings{Full: o.Full, ValueBytes: o.Value, Keys: o.Keys, Connections: o.Connections},
		keys: clients.Keys(o.Keys), value: make([]byte, o.Value), world: real.NewWorld(ctx), tests: map[string]string{},
	}, nil
}

// after registers end to be called when the comparison is over. The last registered runs first.
func (b *bench) after(end func()) { b.ends = append(b.ends, end) }

func (b *bench) cleanUp() {
	for _, end := range slices.Backward(b.ends) {
		end()
	}
	b.ends = nil
}

func (b *bench) close() {
	b.cleanUp()
	b.world.Close()         // first, since its processes use the files
	os.RemoveAll(b.scratch) // does nothing if scratch is ""
}

// limitCPUs limits this process, and each process that it starts, to n CPUs until the comparison is
// over. By default, each process believes that all CPUs are its own. Its idle threads then look for
// work and take CPU time from the others.
func (b *bench) limitCPUs(n int) {
	const name = "GOMAXPROCS"
	here, there := runtime.GOMAXPROCS(n), os.Getenv(name)
	os.Setenv(name, strconv.Itoa(n))
	b.after(func() {
		runtime.GOMAXPROCS(here)
		os.Setenv(name, there) // empty counts as unset
	})
}

// Run runs the comparisons. It builds the servers with the go command, in the repository that
// contains the working directory, and leaves no process or file behind. An error means that
// something could not be measured at all, or that ctx has ended. The report then holds the
// comparisons that were finished; it is nil if there are none.
func Run(ctx context.Context, o Options) (r *Report, err error) {
	defer catch(&err)
	b := got(newBench(ctx, o))
	defer b.close()
	return b.compareAll(ctx, got(selected(o.Only)))
}

func (b *bench) compareAll(ctx context.Context, list []comparison) (*Report, error) {
	var report *Report
	for i, c := range list {
		b.doing = fmt.Sprintf("%s, %d of %d", c.name, i+1, len(list))
		r, err := b.compare(ctx, c)
		if err != nil {
			return report, fmt.Errorf("measure %s: %w", c.name, err)
		}
		if report == nil {
			report = &Report{Machine: thisMachine(), OK: true}
		}
		report.add(r)
		report.Settings = b.settings
	}
	return report, nil
}

func (b *bench) compare(ctx context.Context, c comparison) (Result, error) {
	b.Progress(0, 1, b.doing) // opening may mean building
	defer b.cleanUp()
	sides, samples, err := b.sample(ctx, c)
	if err != nil && !errors.Is(err, errSkipped) {
		return Result{}, err
	}
	return c.result(sides, samples, err), nil
}

// sample opens and measures both sides. Ours comes first in the results.
func (b *bench) sample(ctx context.Context, c comparison) (sides []side, samples [][]Numbers, err error) {
	defer catch(&err)
	if c.cpus > 0 {
		b.limitCPUs(c.cpus)
	}
	bare := c.bare(ctx, b) // before ours, because it may not be installed
	sides = []side{c.ours(ctx, b), bare}
	return sides, b.takeTurns(ctx, c.unit.pace, sides), nil
}
