//go:build solution

package rebalance

import "zeyrho/steps/01-map/kv"

func (m *Map) applyPhase(v kv.Version, e Entry) kv.Result {
	latest := m.State.Move
	switch n := e.Move.Number(); {
	case n < latest.Number():
		return m.refuse(v)
	case n > latest.Number():
		return m.carryOut(v, e)
	case e.Move.Goal != latest.Goal:
		return m.refuse(v)
	case m.State.reached(n, e.Do):
		return m.repeat(v)
	default:
		return m.carryOut(v, e)
	}
}

func (m *Map) applyTake(v kv.Version, next State) kv.Result {
	if v <= next.Move.Clock {
		jump := next.Move.Clock - v + 1
		next.Ahead += jump
		v += jump
	}

	for _, it := range m.InTransit() {
		m.insert(it.Key, it)
	}
	next.ShardMap = next.Move.ShardMap
	next.Changed = v
	return m.save(v, next, m.clearTransit()...)
}

// carryOut applies a phase that is new to this group.
func (m *Map) carryOut(v kv.Version, e Entry) kv.Result {
	next := m.State
	next.Move, next.Phase = e.Move, e.Do
	switch e.Do {
	case Plan:
		return m.save(v, next)
	case Freeze:
		return m.applyFreeze(v, next)
	case Copy:
		return m.applyCopy(v, next, e.Items)
	case Take:
		return m.applyTake(v, next)
	case Drop:
		return m.applyDrop(v, next)
	case Done:
		return m.applyDone(v, next)
	default:
		return m.refuse(v)
	}
}
