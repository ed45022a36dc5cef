//go:build solution

package history

func linearizable(value int, ops []Op) bool {
	return anyOrder(ops, 0, func() bool { return dotsFit(ops) && answersFit(value, ops) })
}

// anyOrder puts ops[from:] into one order after another, and reports whether fits accepts any of them.
func anyOrder(ops []Op, from int, fits func() bool) bool {
	if from == len(ops) {
		return fits()
	}
	for i := from; i < len(ops); i++ {
		ops[from], ops[i] = ops[i], ops[from]
		if anyOrder(ops, from+1, fits) {
			return true
		}
		ops[from], ops[i] = ops[i], ops[from]
	}
	return false
}

// dotsFit reports whether the bars can get their dots in this order. Each dot goes as far left as it can.
func dotsFit(ops []Op) bool {
	dot := 0
	for _, op := range ops {
		dot = max(dot, op.Begin)
		if dot > op.End {
			return false
		}
	}
	return true
}

// answersFit reports whether a key that holds value gives these answers in this order.
func answersFit(value int, ops []Op) bool {
	for _, op := range ops {
		if op.Kind == Put {
			value = op.Value
		} else if op.Value != value {
			return false
		}
	}
	return true
}
