//go:build starter

package history

import "slices"

// linearizable reports whether each of ops can take effect at an instant between its Begin and End, so
// that every get returns the latest value. value is the key's initial value.
//
// EXERCISE 2.6: this version believes that whoever asks first is served first.
func linearizable(value int, ops []Op) bool {
	slices.SortFunc(ops, func(a, b Op) int { return a.Begin - b.Begin })
	for _, op := range ops {
		if op.Kind == Put {
			value = op.Value
		} else if op.Value != value {
			return false
		}
	}
	return true
}
