package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/matrix/engines/crash"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/util/gctune"
)

// runCrash cuts step 04's power at every possible moment, or breaks its disk.
func runCrash(c config, out io.Writer) error {
	gctune.CollectLess(1000) // many allocations, few of them alive at any time
	r, err := crashes(c)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	if c.narrative {
		fmt.Fprintf(out, "%s%s: %s\n", r.Narrative, r.Verdict, r.Tally())
	} else {
		err = json.NewEncoder(out).Encode(struct {
			*crash.Report
			Tally string `json:"tally"`
		}{r, r.Tally()})
	}
	if r.Verdict == check.Violation {
		return violated("%s: %s", r.Checker, r.Reason)
	}
	return err
}

func crashes(c config) (*crash.Report, error) {
	if c.plan == "" {
		return crash.Run(crash.Options{What: c.what, Sync: c.sync, Seed: c.seed, States: c.states, Shrink: c.shrink})
	}
	text, err := os.ReadFile(c.plan)
	if err != nil {
		return nil, err
	}
	p, err := crash.ReadPlan(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.plan, err)
	}
	return crash.Replay(p)
}
