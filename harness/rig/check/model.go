package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// maxStates is how many possible states of a key Model follows before it gives up.
const maxStates = 4096

// Model is the checker for one client, or several that take turns. Every reply must be exactly what
// a sorted map that starts empty would give. Every write that is done must have a greater version
// than any named before. Scans are checked item by item, and so are the keys they leave out.
//
// A write of unknown outcome may happen at any later time, or never. A page may end before its
// limit, since nothing is promised about that. Histories in which operations of known outcome
// overlap are for Linearizable; here they are inconclusive.
func Model(h *history.History) Finding {
	h = splitTxns(h)
	m := &sequentialMap{numbers: valueNumbers{}, keys: make(map[string]*modelKey), sortedKeys: keysOf(h), takenVersions: make(map[uint64]bool), greatestReply: noClaim.Op}
	for _, op := range h.Ops {
		if op.Kind != history.Scan && op.Outcome == history.OK && op.Status == history.Done && op.Kind != history.Get {
			m.takenVersions[op.Version] = true
		}
	}
	last := noClaim.Op
	for _, op := range inCallOrder(h.Ops) {
		if op.Outcome == history.OK {
			if op.Call < last.Return {
				return modelChecker.inconclusive("operations %d and %d overlap: their order is not known", last.ID, op.ID)
			}
			last = op
		}
		if f := m.apply(op); f.Verdict != Pass {
			return f
		}
	}
	return modelChecker.pass()
}

// sequentialMap is the sorted map, as far as it can be known.
type sequentialMap struct {
	numbers       valueNumbers
	keys          map[string]*modelKey
	sortedKeys    []string        // all keys in the history, sorted
	takenVersions map[uint64]bool // versions of the writes that are done
	greatestReply *history.Op     // the reply with the greatest version so far
}

// modelKey holds the possible states of one key.
type modelKey struct {
	states  []keyState
	pending []regOp // writes of unknown outcome so far
}

// keyState is one possible state of a key.
type keyState struct {
	register
	appliedWrites uint64 // the pending writes that have happened in it, one bit each
}

func (m *sequentialMap) key(name string) *modelKey {
	k := m.keys[name]
	if k == nil {
		k = &modelKey{states: make([]keyState, 1)}
		m.keys[name] = k
	}
	return k
}

func (m *sequentialMap) apply(op *history.Op) Finding {
	switch {
	case leavesNoTrace(op):
		return modelChecker.pass()
	case op.Outcome == history.Unknown:
		return m.applyUnknown(op)
	case op.Kind == history.Scan:
		return m.checkPage(op)
	}
	if f := m.checkVersion(op); f.Verdict != Pass {
		return f
	}
	return m.applyReply(op, func(answers string) Finding {
		return modelChecker.violation([]int{op.ID}, "%s; the right answer was %s", describeReply(op), answers)
	})
}

func (m *sequentialMap) applyUnknown(op *history.Op) Finding {
	k := m.key(op.Key)
	if len(k.pending) == 64 {
		return modelChecker.inconclusive("more than 64 writes of %s have an unknown outcome", quote(op.Key))
	}
	o := m.regOp(op)
	o.leastVersion = m.greatestReply.Version + 1
	k.pending = append(k.pending, o)
	return modelChecker.pass()
}

// checkVersion checks what a reply says about the whole history: a write must have a greater version
// than any named before.
func (m *sequentialMap) checkVersion(op *history.Op) Finding {
	write := op.Kind != history.Get && op.Status == history.Done
	if write && op.Version == 0 {
		return modelChecker.violation([]int{op.ID}, "%s, but 0 is not a version", describeReply(op))
	}
	if write && op.Version <= m.greatestReply.Version {
		return modelChecker.violation([]int{op.ID, m.greatestReply.ID}, "%s, after %s: versions must increase", describeReply(op), describeReply(m.greatestReply))
	}
	if op.Version > m.greatestReply.Version {
		m.greatestReply = op
	}
	return modelChecker.pass()
}

// applyReply keeps the states in which op could have got its reply. If there are none, it calls wrong
// with the replies that would have been right.
func (m *sequentialMap) applyReply(op *history.Op, wrong func(answers string) Finding) Finding {
	k, o := m.key(op.Key), m.regOp(op)
	before := k.reachableStates()
	next := make(map[keyState]bool)
	for _, w := range before {
		if r, ok := w.step(o); ok {
			next[keyState{r, w.appliedWrites}] = true
		}
	}
	switch {
	case len(next) == 0:
		return wrong(m.possibleAnswers(op, before))
	case len(next) > maxStates:
		return modelChecker.inconclusive("too many writes of %s have an unknown outcome for the checker to track", quote(op.Key))
	}
	k.states = slices.Collect(maps.Keys(next))
	return modelChecker.pass()
}

func (m *sequentialMap) regOp(op *history.Op) regOp {
	o := regOp{Op: op, value: m.numbers.number(op.Value), versionTaken: m.takenVersions[op.Version]}
	o.conditionTaken = op.If != nil && m.takenVersions[*op.If]
	return o
}

// reachableStates returns the key's states, and every state that the writes of unknown outcome can turn
// them into.
func (k *modelKey) reachableStates() []keyState {
	seen := make(map[keyState]bool)
	out := slices.Clone(k.states)
	for i := 0; i < len(out) && len(out) <= maxStates; i++ {
		for bit, o := range k.pending {
			if out[i].appliedWrites&(1<<bit) != 0 {
				continue
			}
			r, ok := out[i].step(o)
			if next := (keyState{r, out[i].appliedWrites | 1<<bit}); ok && !seen[next] {
				seen[next] = true
				out = append(out, next)
			}
		}
	}
	return out
}

// possibleAnswers lists the replies that op could have got in any of the states.
func (m *sequentialMap) possibleAnswers(op *history.Op, states []keyState) string {
	names := m.numbers.names()
	right := slicesx.Map(states, func(w keyState) string { return w.answer(op, names[w.value]) })
	slices.Sort(right)
	return strings.Join(slices.Compact(right), " or ")
}

// answer returns the right answer to op for a register that holds value.
func (r register) answer(op *history.Op, value string) string {
	fits := op.If == nil || *op.If == 0 && !r.exists || *op.If != 0 && *op.If == r.version
	switch {
	case op.Kind == history.Get:
		return r.describe(value)
	case fits && op.Kind == history.Delete && !r.exists:
		return "that there is nothing to delete"
	case fits:
		return "success"
	case !r.exists:
		return "a conflict (the key is absent)"
	case r.version == 0:
		return "a conflict"
	}
	return fmt.Sprintf("a conflict (the key is at version %d)", r.version)
}

// checkPage checks a page: its shape, then every key that it speaks about.
func (m *sequentialMap) checkPage(op *history.Op) Finding {
	if wrong := checkPageShape(op); wrong != "" {
		return modelChecker.violation([]int{op.ID}, "%s and %s", describeReply(op), wrong)
	}
	for _, get := range singleKeyReads(op, m.sortedKeys) {
		m.checkVersion(get)
		f := m.applyReply(get, func(answers string) Finding {
			return modelChecker.violation([]int{op.ID}, "%s and got %s. %s", describeReply(op), describePageKeys(op.Items), describeWrongPage(op, get, answers))
		})
		if f.Verdict != Pass {
			return f
		}
	}
	return m.checkMoreFlag(op)
}

// describeWrongPage describes how a page is wrong about a key. The key's true state is in answers.
func describeWrongPage(page, get *history.Op, answers string) string {
	what := "is missing. It was there, as " + answers
	switch n := len(page.Items); {
	case answers == "absent":
		what = "should not be there: there was no such key at that time"
	case get.Status == history.Done:
		what = fmt.Sprintf("is wrong: it was shown as %s, but was %s", describeValue(get.Value, get.Version), answers)
	case n > 0 && get.Key > page.Items[n-1].Key:
		what += ", so it belongs on this page, or else “more” has to be set"
	}
	return quote(get.Key) + " " + what
}

// describePageKeys lists the keys of a page, or the first few if there are many.
func describePageKeys(items []history.Item) string {
	const most = 8
	keys := slicesx.Map(items[:min(len(items), most)], func(it history.Item) string { return quote(it.Key) })
	if len(items) > most {
		keys = append(keys, fmt.Sprintf("%d more", len(items)-most))
	}
	return cmp.Or(strings.Join(keys, ", "), "nothing")
}

// checkMoreFlag checks that a page with More set is telling the truth.
func (m *sequentialMap) checkMoreFlag(op *history.Op) Finding {
	if !op.More {
		return modelChecker.pass()
	}
	last := op.Items[len(op.Items)-1].Key
	for _, key := range keysInRange(m.sortedKeys, op.Key, last) {
		if slices.ContainsFunc(m.key(key).reachableStates(), func(w keyState) bool { return w.exists }) {
			return modelChecker.pass()
		}
	}
	return modelChecker.violation([]int{op.ID}, "%s and got a page with “more” set, but no key follows %s", describeReply(op), quote(last))
}
