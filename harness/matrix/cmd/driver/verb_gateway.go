//go:build !early

package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"testing"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/engines/gateway/enter"
	"zeyrho/harness/matrix/engines/gateway/workloads"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/gctune"
)

// runGateway runs a workload in a bubble, once for each of -seeds seeds. It writes each history to
// a file in -dir, and prints the name of the file.
func runGateway(c config, out io.Writer) (err error) {
	workload := workloads.Named(c.what)
	switch {
	case workload == nil:
		return fmt.Errorf("driver gateway: -what %q: it must be keys, lists or transfers, one of those after moving-, or movers", c.what)
	case !feature.Cluster.In(c.column):
		return fmt.Errorf("driver gateway: -column %q: it must be one of %v", c.column, feature.Cluster.Columns())
	case c.what != "keys" && !feature.Transactions.In(c.column):
		return fmt.Errorf("driver gateway: -what %s needs transactions: add -column 08", c.what)
	case c.dir == "":
		return errors.New("driver gateway: say with -dir where the histories go")
	}

	gctune.CollectLess(400)
	runtime.GOMAXPROCS(1) // waking another processor costs more than most goroutines do here
	enter.Test(func(t *testing.T) {
		for n := 0; n < c.seeds && err == nil; n++ {
			header := history.Header{Scenario: "driver gateway " + c.what, Column: c.column, World: "sim", Seed: c.seed + uint64(n)}
			h := gateway.Run(t, header, func(w *gateway.Deployment) {
				workload(w, workloads.Config{Column: c.column, Seed: header.Seed, Clients: c.clients, Ops: c.ops})
				w.SecondAct()
			})
			file := filepath.Join(c.dir, fmt.Sprintf("gateway-%d.jsonl", header.Seed))
			if err = cmdline.WriteHistory(file, h); err == nil {
				fmt.Fprintln(out, file)
			}
		}
	})
	return err
}
