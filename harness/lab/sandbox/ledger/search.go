package ledger

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"zeyrho/steps/01-map/kv"
)

// maxSteps ends a search. A count, unlike a timeout, gives the same verdict in every replay.
const maxSteps = 200_000

// witness reports whether no single map could have given r's answer, which is the latest. If so, it returns the last
// answer that contradicts r, if there is one. It prefers a write to a read of that write.
func (l *Ledger) witness(r *Request) (earlier *Request, isWrong bool) {
	if l.isExplained(r.key) {
		return nil, false
	}
	answers := slices.DeleteFunc(slices.Clone(l.keys[r.key].requests), func(other *Request) bool {
		return other == r || other.answered == 0 || other.attempts == 0
	})
	slices.SortFunc(answers, func(a, b *Request) int { return cmp.Compare(a.answered, b.answered) })
	for _, other := range answers {
		left := other.leaves()
		answer, _ := left.do(r)
		isVague := left.shown == conflict && (earlier != nil || strings.HasPrefix(r.Heard, `"`))
		isRepeat := earlier != nil && !other.isDoneWrite() && left.shown == earlier.leaves().shown
		if answer != r.Heard && !isVague && !isRepeat {
			earlier = other
		}
	}
	return earlier, true
}

// leaves returns the key's value after r, as far as r's answer shows it. The word "conflict" stands for an unknown value.
func (r *Request) leaves() register {
	switch {
	case !r.isDoneWrite():
		return register{shown: r.Heard}
	case r.command.Op == kv.OpDelete:
		return register{shown: notFound}
	}
	return register{strconv.Quote(string(r.command.Value)), r.version}
}

// isExplained reports whether some order of a key's requests gives all their answers. A write without an answer
// may have happened at any time since it was sent, or never.
func (l *Ledger) isExplained(key string) bool {
	h := l.keys[key]
	if h.isUnchecked {
		return true
	}
	var operations []porcupine.Operation
	for _, r := range h.requests {
		switch {
		case r.attempts == 0:
		case r.answered != 0:
			operations = append(operations, porcupine.Operation{Input: r, Call: r.sent, Output: r.Heard, Return: r.answered})
		case r.command != nil:
			operations = append(operations, porcupine.Operation{Input: r, Call: r.sent, Return: math.MaxInt64})
		}
	}

	steps := 0
	isExplained := porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return register{shown: notFound} },
		Step: func(state, request, heard any) (bool, any) {
			steps++
			answer, next := state.(register).do(request.(*Request))
			return steps > maxSteps || heard == nil || heard == answer, next
		},
	}, operations)
	if steps > maxSteps {
		h.isUnchecked = true
		l.say("the sandbox may now miss violations on %s: too many requests overlap", key)
	}
	return isExplained
}

// register is one key of a single map.
type register struct {
	shown   string     // what a read hears
	version kv.Version // 0 if the key is absent, or if its writer has not heard the version
}

// do returns the answer to r, and the key after it.
func (k register) do(r *Request) (answer string, next register) {
	c := r.command
	switch {
	case c == nil:
		return k.shown, k
	case !k.admits(r):
		return conflict, k
	case c.Op != kv.OpDelete:
		return ok, register{strconv.Quote(string(c.Value)), r.version}
	case k.shown == notFound:
		return notFound, k
	}
	return ok, register{shown: notFound}
}

// admits reports whether the key meets the condition of a write.
func (k register) admits(r *Request) bool {
	switch condition := r.command.If; {
	case !condition.Checked:
		return true
	case k.shown != notFound && k.version == 0 && condition.Version != 0: // only the store knows
		return r.Heard != conflict
	default:
		return condition.Version == k.version && (k.version != 0 || k.shown == notFound)
	}
}
