package history

import "slices"

// linearizable reports whether each of ops can take effect at an instant inside its bar, so that a key
// that holds value at first gives the same answers.
func linearizable(value int, ops []Op) bool {
	if len(ops) == 0 {
		return true
	}
	for i, first := range ops {
		mustWait := slices.ContainsFunc(ops, func(other Op) bool { return other.End < first.Begin })
		wrongAnswer := first.Kind == Get && first.Value != value
		if mustWait || wrongAnswer {
			continue
		}

		rest := slices.Concat(ops[:i], ops[i+1:])
		if linearizable(first.Value, rest) {
			return true
		}
	}
	return false
}
