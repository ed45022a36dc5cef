package guarantee

import "slices"

var (
	sizes = []string{"kv.MaxKey", "kv.MaxValue", "kv.MaxScan", "kv.MaxPage"}
	txns  = []string{"mvcc.MaxKeys", "mvcc.MaxRanges", "mvcc.MaxScanned"}
)

// copiedLimits lists, for each checker, the steps' constants of which it has its own copy. Clients rely
// on these limits, so a checker that took them from the step would miss a change to the protocol.
var copiedLimits = map[string][]string{
	"model":    sizes,
	"page":     sizes,
	"scan":     sizes,
	"refusal":  slices.Concat(sizes, txns),
	"http":     {"session.maxID"},
	"outcomes": {"client.longestWish"},
}

// CopiedLimits returns the constants, such as "kv.MaxKey", whose old values the checker insists on.
func (b Breach) CopiedLimits() []string { return copiedLimits[b.Name] }
