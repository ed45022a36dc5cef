package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/gocmd"
)

// suite is a package that has Go benchmarks.
type suite struct {
	pkg   string
	flags []string // the flags its tests accept: -keys, -value, both or neither
}

// side returns a side that runs one benchmark of s, such as "Get/ours". Every sample gets its own
// process, because go test -count would not let the sides take turns.
func (s suite) side(name, benchmark string) source {
	return func(ctx context.Context, b *bench) side {
		program := b.buildTests(ctx, s.pkg)
		pattern := "^Benchmark" + strings.ReplaceAll(benchmark, "/", "$/^") + "$"
		return side{name, func(ctx context.Context, length time.Duration) Numbers {
			cmd := exec.CommandContext(ctx, program, "-test.run=^$", "-test.bench="+pattern, "-test.benchtime="+length.String())
			sizes := map[string]int{"-keys": b.Keys, "-value": b.Value}
			for _, flag := range s.flags {
				cmd.Args = append(cmd.Args, flag, strconv.Itoa(sizes[flag]))
			}
			if b.Profiles != "" {
				cmd.Args = append(cmd.Args, "-test.cpuprofile", filepath.Join(got(os.MkdirTemp(b.Profiles, "")), "cpu"))
			}
			cmd.Env = append(os.Environ(), "TMPDIR="+b.scratch, "GOTMPDIR="+b.scratch)
			out, err := cmd.CombinedOutput()
			must(ctx.Err())
			if err != nil {
				must(fmt.Errorf("%s: %w\n%s", cmd, err, out))
			}
			return got(metrics(string(out)))
		}}
	}
}

// buildTests returns the path of a package's test binary, which it builds once per run.
func (b *bench) buildTests(ctx context.Context, pkg string) string {
	if b.tests[pkg] == "" {
		program := filepath.Join(b.files(), "tests")
		got(gocmd.In(got(real.Root("."))).Run(ctx, "test", "-c", "-vet=off", "-o", program, "./"+pkg))
		b.tests[pkg] = program
	}
	return b.tests[pkg]
}

// metrics reads the result of a benchmark, a line such as
//
//	BenchmarkGet/ours-2   1000000   90.5 ns/op   1 allocs/op
func metrics(output string) (n Numbers, err error) {
	fields := map[string]*float64{
		"ns/op": &n.NsPerOp, "allocs/op": &n.AllocsPerOp, "mallocs/op": &n.AllocsPerOp,
		"records/s": &n.RecordsPerSecond, "sim-s/s": &n.SecondsPerSecond, "ops/sim-s": &n.OpsPerSecond,
	}
	words := strings.Fields(output)
	for i := 1; i < len(words) && err == nil; i++ {
		if field := fields[words[i]]; field != nil {
			*field, err = strconv.ParseFloat(words[i-1], 64)
		}
	}
	if n == (Numbers{}) {
		return n, fmt.Errorf("the benchmark reported nothing:\n%s", output)
	}
	return n, err
}
