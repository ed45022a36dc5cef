package driverout

import (
	"slices"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// Cited returns the operations of h that show one of the findings.
func Cited(h history.History, findings []check.Finding) (ops []history.Op) {
	for _, op := range h.Ops {
		if slices.ContainsFunc(findings, func(f check.Finding) bool { return slices.Contains(f.Ops, op.ID) }) {
			ops = append(ops, op)
		}
	}
	return ops
}
