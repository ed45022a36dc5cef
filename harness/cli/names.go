package cli

import (
	"strings"

	"zeyrho/harness/matrix"
)

// stepName returns a column of the matrix in words, such as "step 04" or "step 07 (election)".
func stepName(column string) string {
	step, variant, hasVariant := strings.Cut(column, "-")
	switch {
	case !hasVariant:
		return "step " + step
	case variant == "yours":
		return "your store"
	}
	return "step " + step + " (" + strings.Replace(variant, "controlplane", "control plane", 1) + ")"
}

// testName names a scenario on one step, such as "power-loss on step 04".
func testName(scenario, column string) string { return scenario + " on " + stepName(column) }

// worldName says where a test runs.
func worldName(world string) string {
	if world == matrix.Real {
		return "on real processes"
	}
	return "in the simulator"
}
