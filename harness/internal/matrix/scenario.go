package matrix

import (
	"fmt"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/rig"
)

// Planned explains why a cell is red as planned, and what turns it green: a later step, or, if the
// cell runs a deliberately weaker variant, another part of the same step.
func Planned(column, why, fixedBy string) string {
	if fixedBy == "" {
		return why + " No step fixes it."
	}
	if rig.StepOf(column) == fixedBy {
		return fmt.Sprintf("A deliberately weaker variant of step %s. %s Another part of the step fixes it.", fixedBy, why)
	}
	return fmt.Sprintf("%s Step %s fixes it.", why, fixedBy)
}

// clustered are the columns whose step is a cluster of processes.
var clustered = feature.Cluster.Columns()
