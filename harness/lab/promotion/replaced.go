package promotion

import (
	"cmp"
	"fmt"
	"slices"
)

// Replacement is a node's record that a voter has a new disk: see step 05's node.Replacement.
type Replacement struct {
	Voter uint16
	Disk  uint64
	Term  Term
	Count uint64
}

// markReplaced marks the logs on disks that have been replaced as torn. Such a disk lacks whatever its
// successor has acknowledged, and only the other nodes know of that successor.
func markReplaced(nodes []Node) {
	var records []Replacement
	for _, n := range nodes {
		records = append(records, n.Replacements...)
	}
	slices.SortFunc(records, func(a, b Replacement) int { return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Count, a.Count)) })

	for i, n := range nodes {
		latest := slices.IndexFunc(records, func(r Replacement) bool { return fmt.Sprint("n", r.Voter) == n.Name })
		if latest >= 0 && records[latest].Disk != n.Disk {
			nodes[i].Torn = true
		}
	}
}
