// Package history checks whether a short history (a timed record of gets and puts on one key) is linearizable.
//
// It automates the check that chapter 02 does by hand, and is the subject of exercise 2.6. The harness
// checks its long histories with Porcupine.
package history

import (
	"fmt"
	"math"
	"slices"

	"zeyrho/steps/01-map/kv"
)

// MaxOps is the most operations that Check accepts. Check may try every order, and eight operations have 40,320 orders.
const MaxOps = 8

// Never is the End of an operation that got no answer. It is later than any other time.
const Never = math.MaxInt

// Kind says whether an operation is a get or a put.
type Kind string

// The two kinds of operation.
const (
	Get Kind = "get"
	Put Kind = "put"
)

// Op is one recorded get or put. Its times, Begin and End, are inclusive, and all operations use the same clock.
type Op struct {
	Kind  Kind
	Value int // what a put wrote, or what a get returned
	Begin int // when the request was sent
	End   int // when the answer came, or Never
}

// Check reports whether the operations on one key are linearizable. The parameter value is the key's initial value,
// and ops need not be sorted. For too many or malformed operations, the error wraps kv.ErrInvalid and says why.
func Check(value int, ops []Op) (bool, error) {
	if len(ops) > MaxOps {
		return false, fmt.Errorf("%w history: %d operations, the limit is %d", kv.ErrInvalid, len(ops), MaxOps)
	}
	for i, op := range ops {
		if flaw := op.flaw(); flaw != "" {
			return false, fmt.Errorf("%w history: operation %d %s", kv.ErrInvalid, i+1, flaw)
		}
	}
	return linearizable(value, slices.Clone(ops)), nil
}

// flaw returns what is wrong with op, or "" if op is well formed.
func (op Op) flaw() string {
	switch {
	case op.Kind != Get && op.Kind != Put:
		return "is neither a get nor a put"
	case op.Begin < 0 || op.Begin == Never:
		return "must begin at time 0 or later, and before Never"
	case op.End < op.Begin:
		return "ends before it begins"
	case op.Kind == Get && op.End == Never:
		return "is a get without an answer, which shows nothing; leave it out"
	}
	return ""
}

// linearizable reports whether each of ops can take effect at an instant between its Begin and End, so
// that every get returns the latest value. value is the key's initial value.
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
