package check

import (
	"fmt"

	"zeyrho/harness/rig/history"
)

// register is one key of a store, as the checkers imagine it. It is the model for model.go, which
// knows the order of the operations, and for lin.go, which tries every order.
//
// Invariants:
//   - A key that exists has a value. Its version is 0 until somebody is told it.
//   - versionFloor is the least version that the last write can have had. Every write has a greater
//     version than the previous write.
//
// A write of unknown outcome may happen at any time after its call, or never. “Never” is the same
// as “after everything else”, when nobody looks. So step need not branch, as long as the caller may
// put such a write last.
type register struct {
	exists           bool
	value            int // see valueNumbers
	version          uint64
	versionFloor     uint64
	lastWriteUnknown bool                 // the last operation was a write of unknown outcome
	knownOpsDone     bool                 // all operations with a known outcome are past
	turn             int                  // whose turn it is to look
	writesByClass    [writeClassCount]int // how many writes of each class have happened
}

// regOp is an operation on a register.
type regOp struct {
	*history.Op
	value          int    // Op.Value as a number
	leastVersion   uint64 // the least version that a write of unknown outcome can have
	conditionTaken bool   // Op.If is the version of a write whose outcome is known
	versionTaken   bool   // the same for Op.Version, in a get or a conflict
	isEndMarker    bool   // not an operation but a marker: nobody saw anything after it

	// pruning is what is known in advance, so that a search need not find it out. It is nil if there
	// is no search.
	pruning *pruning
	turn    int        // its place among the operations that see the same version, or absence; or within its class
	class   writeClass // only for a write of unknown outcome
}

// valueNumbers gives every value a number, so that registers are cheap to compare.
type valueNumbers map[string]int

func (v valueNumbers) number(s string) int {
	n, ok := v[s]
	if !ok {
		n = len(v)
		v[s] = n
	}
	return n
}

// names returns the values, each at its number.
func (v valueNumbers) names() []string {
	names := make([]string, len(v))
	for s, n := range v {
		names[n] = s
	}
	return names
}

// step returns the register after o, or false if o cannot have had its outcome
// here.
func (r register) step(o regOp) (register, bool) {
	switch {
	case o.isEndMarker:
		return register{knownOpsDone: true}, true
	case r.knownOpsDone:
		return r, true
	case o.Outcome == history.Unknown:
		return r.stepUnknownWrite(o)
	}
	ok := true
	switch {
	case o.Status == history.Absent:
		ok = (o.If == nil || *o.If == 0) && r.countObservation(o, false)
	case o.Kind == history.Get:
		if ok = r.exists && r.value == o.value; ok {
			r, ok = r.atVersion(o.Version, o.versionTaken)
			ok = ok && r.countObservation(o, true)
		}
	case o.Status == history.Conflict && o.Version == 0:
		ok = *o.If != 0 && r.countObservation(o, false)
	case o.Status == history.Conflict:
		r, ok = r.atVersion(o.Version, o.versionTaken)
		ok = ok && *o.If != o.Version && r.countObservation(o, true)
	default:
		r, ok = r.stepDoneWrite(o)
	}
	r.lastWriteUnknown = false
	return r, ok
}

// countObservation counts an operation that sees the register's current state, and reports whether the key's
// existence matches there. Between two writes the order of such operations does not matter, so it
// may as well be the order of their calls.
func (r *register) countObservation(o regOp, there bool) bool {
	if o.pruning != nil {
		if o.turn < r.turn || there && o.turn > r.turn {
			return false
		}
		r.turn = o.turn + 1
	}
	return r.exists == there
}

// stepDoneWrite is step for a write that took effect.
func (r register) stepDoneWrite(o regOp) (register, bool) {
	r, ok := r.write(o)
	ok = ok && o.Version > r.versionFloor && (o.pruning == nil || r.versionFloor >= o.pruning.versionBefore(o.Version))
	r.versionFloor = o.Version
	if r.exists {
		r.version = o.Version
	}
	return r, ok
}

// stepUnknownWrite is step for a write of unknown outcome. If the write would change nothing, it refuses
// it: it may as well come last.
func (r register) stepUnknownWrite(o regOp) (register, bool) {
	if o.pruning != nil && !o.pruning.isWorthTrying(r, o) {
		return r, false
	}
	r, ok := r.write(o)
	r.version, r.versionFloor, r.lastWriteUnknown = 0, max(r.versionFloor+1, o.leastVersion), true
	r.writesByClass[o.class]++
	return r, ok
}

// write changes the register as o asks, without looking at o's version.
func (r register) write(o regOp) (register, bool) {
	ok := true
	switch {
	case o.If == nil && r.lastWriteUnknown && (o.Kind == history.Put || o.Outcome == history.Unknown):
		// The previous write might as well not have happened.
		return r, false
	case o.If != nil && *o.If == 0:
		ok = !r.exists
	case o.If != nil:
		r, ok = r.atVersion(*o.If, o.conditionTaken)
	}
	if !ok || o.Kind == history.Delete && !r.exists || o.pruning != nil && !o.pruning.allReadersDone(r) {
		return r, false
	}
	r.exists, r.value, r.version, r.turn = o.Kind == history.Put, o.value, 0, 0
	return r, true
}

// atVersion returns the register, given that it is at version v. A version that belongs to a write of
// known outcome cannot belong to any other write.
func (r register) atVersion(v uint64, taken bool) (register, bool) {
	if !r.exists || v == 0 {
		return r, false
	}
	if r.version == 0 && v >= r.versionFloor && !taken {
		r.version, r.versionFloor = v, v
	}
	return r, r.version == v
}

// isRefused reports whether a write is known not to have happened.
func isRefused(op *history.Op) bool {
	return op.Outcome == history.Fail || op.Status == history.Conflict
}

// leavesNoTrace reports whether op has failed, or is a read that got no answer.
func leavesNoTrace(op *history.Op) bool {
	return op.Outcome == history.Fail || op.Outcome == history.Unknown && (op.Kind == history.Get || op.Kind == history.Scan)
}

// regOps prepares the operations on one key for a register, in the order of their calls.
func regOps(ops []*history.Op, numbers valueNumbers) []regOp {
	out := make([]regOp, 0, len(ops))
	for _, op := range ops {
		if leavesNoTrace(op) {
			continue
		}
		o := regOp{Op: op}
		if op.Value != "" || op.Kind == history.Put || op.Status == history.Done {
			o.value = numbers.number(op.Value)
		}
		out = append(out, o)
	}
	return out
}

// describe prints a register, given its value.
func (r register) describe(value string) string {
	switch {
	case !r.exists:
		return "absent"
	case r.version == 0:
		return quote(value)
	}
	return describeValue(value, r.version)
}

func (o regOp) String() string {
	if o.isEndMarker {
		return "the end of the run"
	}
	if o.Outcome == history.Unknown {
		return fmt.Sprintf("maybe: %s", describeRequest(o.Op))
	}
	return describeReply(o.Op)
}
