package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/matrix/engines/components"
	"zeyrho/harness/matrix/engines/gateway/enter"
	"zeyrho/harness/util/gctune"
)

// runParts compares parts of steps 01 to 04 with their models. -what lists the trials, and -seeds
// multiplies their rounds.
func runParts(c config, out io.Writer) (broken error) {
	gctune.CollectLess(400)
	var names []string
	for _, t := range components.All() {
		names = append(names, t.Name)
	}
	var trials []components.Trial
	for name := range strings.SplitSeq(c.what, ",") {
		i := slices.Index(names, name)
		if i < 0 {
			return fmt.Errorf("driver parts: -what: no trial is called %q; there are %s", name, strings.Join(names, ", "))
		}
		trials = append(trials, components.All()[i])
	}

	var findings driverout.Held
	enter.Test(func(t *testing.T) {
		for _, trial := range trials {
			f := driverout.Finding{Checker: trial.Name, OK: true, Text: trial.Guarantee}
			if err := trial.Run(t, c.seed, c.seeds, c.dir); err != nil {
				f.OK, f.Text, broken = false, err.Error(), violation{err}
			}
			findings = append(findings, f)
		}
	})
	if err := json.NewEncoder(out).Encode(findings); err != nil {
		return err
	}
	return broken
}
