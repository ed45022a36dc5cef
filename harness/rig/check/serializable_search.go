package check

import (
	"cmp"
	"encoding/binary"
	"slices"

	"zeyrho/harness/rig/history"
)

// The search goes through the replies in the order in which they came, and keeps every state that can explain
// them so far. A write gets its place only when a reply may depend on it: Gavin Lowe's just-in-time
// linearization. Porcupine would try each write of unknown outcome at every place.

// maxSerialOrders is how many orders the search tries for one reply before it gives up.
const maxSerialOrders = 200_000

// serialOrder is what matters about one order of the operations so far. Its slices are never changed.
type serialOrder struct {
	state   []int32
	placed  []int32 // the operations that have their place but still wait for their reply, sorted
	assumed []int32 // the writes of unknown outcome that have taken effect
}

func (o serialOrder) has(op int32) bool {
	return slices.Contains(o.placed, op) || slices.Contains(o.assumed, op)
}

// orderSet holds orders, without those that an earlier one makes needless.
type orderSet struct {
	all     []serialOrder
	assumed map[string][][]int32 // by state and placed
}

// add leaves o out if another order gets as far with only some of o's assumptions.
func (s *orderSet) add(o serialOrder) {
	var id []byte
	for _, n := range slices.Concat(o.state, o.placed) {
		id = binary.AppendUvarint(id, uint64(n))
	}
	for _, other := range s.assumed[string(id)] {
		if !slices.ContainsFunc(other, func(op int32) bool { return !o.has(op) }) {
			return
		}
	}
	if s.assumed == nil {
		s.assumed = map[string][][]int32{}
	}
	s.assumed[string(id)] = append(s.assumed[string(id)], o.assumed)
	s.all = append(s.all, o)
}

// serialSearch knows an operation by its index in ops.
type serialSearch struct {
	model  *serialModel
	ops    []*serialOp
	open   []int32 // called, and not answered
	orders []serialOrder
}

// checkSerializable looks for an order of ops, which must be sorted by their calls.
func checkSerializable(ops []*history.Op) Finding {
	s := serialSearch{model: newSerialModel()}
	var replies []int32
	for i, op := range ops {
		s.ops = append(s.ops, s.model.add(op))
		if op.Outcome == history.OK {
			replies = append(replies, int32(i))
		}
	}
	slices.SortStableFunc(replies, func(a, b int32) int { return cmp.Compare(ops[a].Return, ops[b].Return) })

	s.orders = []serialOrder{{state: make([]int32, len(s.model.keys))}}
	called := 0
	for _, reply := range replies {
		for ; called < len(ops) && ops[called].Call <= ops[reply].Return; called++ {
			s.open = append(s.open, int32(called))
		}
		if !s.answer(reply) {
			return serializableChecker.inconclusive("too many writes of %s and the keys linked to it are in flight at %s for the checker to order them",
				quote(keysTouched(ops[reply])[0]), formatInstant(ops[reply].Return))
		}
		if len(s.orders) == 0 {
			return describeNoSerialOrder(ops, ops[reply])
		}
	}
	return serializableChecker.pass()
}

// answer extends the orders in every way that gives op a place, and drops the rest. It reports false if
// there are too many.
func (s *serialSearch) answer(op int32) bool {
	isOp := func(other int32) bool { return other == op }
	reads, writes := s.rivalsOf(op)
	var tried, kept orderSet
	for _, o := range s.orders {
		tried.add(s.placeReads(o, reads))
	}
	for i := 0; i < len(tried.all); i++ {
		if len(tried.all) > maxSerialOrders {
			return false
		}
		o := tried.all[i]
		if o.has(op) {
			o.placed = slices.DeleteFunc(slices.Clone(o.placed), isOp)
			kept.add(o)
			continue
		}
		for _, write := range writes {
			if s.canPlace(o, write) {
				tried.add(s.placeReads(s.place(o, write), reads))
			}
		}
	}
	s.orders, s.open = kept.all, slices.DeleteFunc(s.open, isOp)
	return true
}

// rivalsOf returns op, and the open operations that share a key with it or with another rival.
// The others can as well come after it.
func (s *serialSearch) rivalsOf(op int32) (reads, writes []int32) {
	rivals := []int32{op}
	for i := 0; i < len(rivals); i++ {
		rival := s.ops[rivals[i]]
		isShared := func(key int) bool { return slices.Contains(rival.keys, key) }
		for _, other := range s.open {
			if slices.ContainsFunc(s.ops[other].keys, isShared) && !slices.Contains(rivals, other) {
				rivals = append(rivals, other)
			}
		}
		if len(rival.writes) == 0 {
			reads = append(reads, rivals[i])
		} else {
			writes = append(writes, rivals[i])
		}
	}
	return reads, writes
}

// placeReads places each read that fits. It changes nothing, so no later place would be better.
func (s *serialSearch) placeReads(o serialOrder, reads []int32) serialOrder {
	for _, read := range reads {
		if s.canPlace(o, read) {
			o = s.place(o, read)
		}
	}
	return o
}

func (s *serialSearch) canPlace(o serialOrder, op int32) bool {
	return !o.has(op) && s.model.allows(o.state, s.ops[op].Op)
}

// place returns o, followed by op.
func (s *serialSearch) place(o serialOrder, op int32) serialOrder {
	o.state = slices.Clone(o.state)
	for key, put := range s.ops[op].writes {
		o.state[key] = put
	}
	if s.ops[op].Outcome == history.Unknown {
		o.assumed = append(slices.Clip(o.assumed), op)
		return o
	}
	o.placed = append(slices.Clip(o.placed), op)
	slices.Sort(o.placed)
	return o
}
