//go:build starter

package rebalance

import "zeyrho/steps/01-map/kv"

// applyPhase applies e, unless it is too late or has been applied before. Any amount of time
// may have passed since Check made it.
//
// EXERCISE 8.6: this version applies whatever arrives.
func (m *Map) applyPhase(v kv.Version, e Entry) kv.Result {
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

// applyTake begins to serve the copied keys.
//
// EXERCISE 8.6: this version goes on counting as if the keys had no past.
func (m *Map) applyTake(v kv.Version, next State) kv.Result {
	for _, it := range m.InTransit() {
		m.insert(it.Key, it)
	}
	next.ShardMap = next.Move.ShardMap
	next.Changed = v
	return m.save(v, next, m.clearTransit()...)
}
