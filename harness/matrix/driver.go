package matrix

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/stall"
)

// drive runs a verb of the driver, which uses a step as a library. It returns the history that the
// driver wrote and, if the driver ended badly, the first line of its message.
func drive(r *rig.Run, verb string, args ...string) (h history.History, exit string) {
	out := filepath.Join(r.Dir, verb+".jsonl")
	_, exit, err := adapterOf(r).RunDriver(r.Ctx, append([]string{verb, "-seed", fmt.Sprint(r.Seed), "-out", out}, args...)...)
	r.Must(err)
	h, err = cmdline.ReadHistory(out)
	r.Must(err)
	exit, _, _ = strings.Cut(exit, "\n")
	return h, exit
}

// driverJSON runs a verb of the driver with the run's seed; see askDriver.
func driverJSON[T any](r *rig.Run, args ...string) (got T, broken string) {
	got, broken, err := askDriver[T](r.Ctx, adapterOf(r).Runner, append(args, "-seed", fmt.Sprint(r.Seed))...)
	r.Must(err)
	return got, broken
}

// DriverReport runs a verb of the driver and decodes its report, which says itself whether a guarantee broke.
func DriverReport[T any](ctx context.Context, rn *Runner, args ...string) (T, error) {
	report, _, err := askDriver[T](ctx, rn, args...)
	return report, err
}

// askDriver runs a verb of the driver and decodes the JSON that it prints. If the driver saw a broken
// guarantee, askDriver returns its message, and there may be no JSON.
func askDriver[T any](ctx context.Context, rn *Runner, args ...string) (got T, broken string, err error) {
	out, broken, err := rn.RunDriver(ctx, args...)
	if err == nil && (broken == "" || len(out) > 0) {
		err = json.Unmarshal(out, &got)
	}
	if err != nil {
		err = fmt.Errorf("driver %s: %w in %q", strings.Join(args, " "), err, out)
	}
	return got, broken, err
}

// RunDriver runs the driver to completion and returns its output. If the driver saw a broken guarantee,
// or crashed because of one, RunDriver returns its message, too.
func (rn *Runner) RunDriver(ctx context.Context, args ...string) (out []byte, broken string, err error) {
	cmd := exec.CommandContext(ctx, rn.programs["driver"], args...)
	cmd.Env = append(os.Environ(), rn.env...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	stalled, err := rn.driverLimits(args).Run(cmd)
	rn.addCPUTime(cmd.ProcessState)
	if stalled != stall.None {
		where := stalled.Describe(stderr.String())
		if rn.onHang != nil {
			rn.onHang("the store", where)
		}
		return nil, "", errors.New("the store " + where)
	}
	out = stdout.Bytes()
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		broken = strings.TrimSpace(stderr.String())
		if ended.ExitCode() == 1 && ctx.Err() == nil {
			return out, broken, nil
		}
		if text := firstPanic(broken); strings.HasPrefix(text, " in ") {
			return nil, "", driverPanic(text)
		}
	}
	if err != nil {
		return nil, "", fmt.Errorf("driver %s: %w: %s", args[0], err, broken)
	}
	return out, "", nil
}

// runLibraryLoad has the driver use the step as a library. It returns the operations, whether the
// checkers passed them, and the verdict in words.
func runLibraryLoad(r *rig.Run, checkers []check.Checker, verb string, args ...string) (ops []history.Op, ok bool, said string) {
	h, exit := drive(r, verb, args...)
	f := check.All(check.Judge(&h, checkers...))
	switch {
	case exit != "":
		return h.Ops, false, "the process printed: " + exit
	case f.Verdict == check.Pass:
		return h.Ops, true, "all as guaranteed"
	case f.Verdict == check.Inconclusive:
		r.Must(fmt.Errorf("driver %s: %s: %s", verb, f.Checker, f.Reason))
	}
	return h.Ops, false, f.Checker + ": " + f.Reason
}

// runHeld has the driver examine the store while its disk is held up. It records each finding under
// its checker's name.
func runHeld(r *rig.Run, what string) {
	findings, _ := driverJSON[driverout.Held](r, "held", "-what", what)
	for _, f := range findings {
		r.ExpectResult(f.Checker, errors.New(f.Text), f.OK, "%s", f.Text)
	}
}

// runWithDriver has the driver's clients use the cluster while happens runs, and they carry on at least until
// it returns. Their history becomes the run's history.
func runWithDriver(c *rig.Cluster, happens func(), verb string, args ...string) {
	r, began := c.R, c.R.Rec.Now()
	pending := filepath.Join(r.Dir, "faults-pending")
	r.Must(os.WriteFile(pending, nil, 0o600))
	var clients sync.WaitGroup
	clients.Go(func() {
		h, exit := drive(r, verb, append(args, "-connect", allAddresses(c), "-while", pending)...)
		if exit != "" {
			r.Fail(fmt.Errorf("driver %s: %s", verb, exit))
		}
		for i := range h.Ops { // the driver's clock started later
			h.Ops[i].Call += began
			h.Ops[i].Return += began
		}
		adapterOf(r).driverOps = h.Ops
	})
	clients.Go(func() {
		defer os.Remove(pending)
		happens()
	})
	clients.Wait()
	awaitConvergence(c)
}
