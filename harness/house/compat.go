package house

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
	return forbidImports(t, "the simulator", in([]string{"harness/simulate", "harness/internal/judge/readersim"}), isOurs)
}
