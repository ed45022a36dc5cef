package house

import (
	"strings"
)

// Budgets is empty.
//
// Deprecated: No rule counts lines.
var Budgets = map[string]int{}

// WithinBudget finds nothing.
//
// Deprecated: No rule counts lines.
func WithinBudget(*Tree) (found []string) { return nil }

// RecipeCap has no effect.
//
// Deprecated: No rule counts lines.
const RecipeCap = 60

// SimulatorImports is the part of Wings that concerns the simulator of a reader's store.
//
// Deprecated: Use Wings.
func SimulatorImports(t *Tree) []string {
	isSimulator := func(dir string) bool {
		return strings.HasPrefix(dir+"/", "harness/simulate/") || strings.HasPrefix(dir+"/", "harness/internal/judge/readersim/")
	}
	return forbidImports(t, "the simulator", isSimulator, isOurs)
}
