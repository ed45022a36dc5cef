package matrix

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/workload"
)

// withParts returns c, which first has the driver compare parts of its step with their models. Each
// trial is a checker of the same name; see package components. A cell that is also used for a reader's
// own store must have none.
func withParts(c Cell, trials ...string) Cell {
	for _, name := range trials {
		c.Checkers = workload.With(c.Checkers, check.Witness(name))
	}
	c.Parts = slices.Concat(c.Parts, trials)
	run := c.Run
	c.Run = func(r *rig.Run) {
		compareParts(r, trials)
		run(r)
	}
	return c
}

func compareParts(r *rig.Run, trials []string) {
	var findings driverout.Held
	driverJSON(r, &findings, "parts", "-what", strings.Join(trials, ","), "-dir", r.Dir, "-seeds", fmt.Sprint(r.Scaled(1)))
	for _, f := range findings {
		reason, story, _ := strings.Cut(f.Text, "\n")
		for line := range strings.Lines(story) {
			r.Note("", "%s", strings.TrimSpace(line))
		}
		r.Expect(f.Checker, f.OK, "%s", reason) // never late: a trial has its own clock, so a busy machine is no excuse
	}
}
