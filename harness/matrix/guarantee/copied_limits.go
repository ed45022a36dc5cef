package guarantee

// A probe is a checker in a scenario that goes right up to a limit. In any other scenario, the same
// checker stays far below it, and what it finds there is no matter of the limit's value.
type probe struct{ scenario, checker string }

// copiedLimits lists the steps' constants of which a probe has its own copy. Clients rely on these
// limits, so a probe that took them from the step would miss a change to the protocol.
var copiedLimits = map[probe][]string{
	{"bad-input", "model"}:   {"kv.MaxKey", "kv.MaxValue"},
	{"bad-input", "page"}:    {"kv.MaxValue", "kv.MaxScan", "kv.MaxPage"},
	{"bad-input", "refusal"}: {"kv.MaxKey", "kv.MaxValue", "mvcc.MaxKeys", "mvcc.MaxRanges", "mvcc.MaxScanned"},
}

// CopiedLimits returns the constants, such as "kv.MaxKey", whose old values the checker insists on in a scenario.
func (b Breach) CopiedLimits(scenario string) []string { return copiedLimits[probe{scenario, b.Name}] }
