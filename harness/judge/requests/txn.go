package requests

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/describe"
)

// Keys returns every key that t reads or writes.
func (t Txn) Keys() []string {
	return slices.Concat(slices.Sorted(maps.Keys(t.If)), slices.Sorted(maps.Keys(t.Put)), t.Delete)
}

// String returns t as a narrative shows it.
func (t Txn) String() string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(t.If)) {
		parts = append(parts, fmt.Sprintf("if %s is %s", key, DescribeVersion(t.If[key])))
	}
	for _, key := range slices.Sorted(maps.Keys(t.Put)) {
		parts = append(parts, fmt.Sprintf("put %s = %s", key, describe.ValueExcerpt(t.Put[key])))
	}
	for _, key := range t.Delete {
		parts = append(parts, "delete "+key)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// DescribeVersion says in words what a condition demands.
func DescribeVersion(version int) string {
	if version == 0 {
		return "absent"
	}
	return fmt.Sprint("at version ", version)
}
