package steptest

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/slicesx"
)

// This file lets make step-7 and make step-8 leave out the scenarios of the optional chapters, while the steps are unchanged.

// optionalColumn is the column of the chapter on the control plane.
const optionalColumn = "07-controlplane"

// optionalScenarios are about membership changes, sharding and two-phase commit.
var optionalScenarios = strings.Fields(`membership-change operator-replaces
	mover-dies moving-keys moving-lists moving-bank operators-day
	promise-and-kill odd-transactions gateway-lists gateway-bank`)

// isOptional reports whether j tests only an optional chapter. An expected failure does not count, because the output lists it.
func isOptional(j batch.Job) bool {
	return j.Cell.Expect != matrix.Fails && (j.Cell.Column == optionalColumn || slices.Contains(optionalScenarios, j.Scenario))
}

// skips reports whether j need not run. Whoever asks for other seeds is looking for a bug, and gets everything.
func (t *tester) skips(j batch.Job) bool {
	return t.mayCache() && t.flags == batch.Flags{Seed: 1, Seeds: 1} && isOptional(j)
}

// writeSkipped says how many scenario runs were left out, if any.
func (t *tester) writeSkipped() {
	if n := slicesx.Count(slices.Concat(t.allJobs()), t.skips); n > 0 {
		fmt.Fprintf(t.out, "  Skipped %s of the optional chapters, as the steps are unchanged.\n", describe.Plural(n, "fault test"))
		fmt.Fprintf(t.out, "  To run them too: make step-%s NOCACHE=1\n", strings.TrimPrefix(t.step, "0"))
	}
}
