package check

import (
	"slices"

	"zeyrho/harness/rig/history"
)

// serialModel says what an operation does to a set of linked keys. Its state holds, for each key, the
// index of the put that the key shows.
type serialModel struct {
	keys    map[string]int // each key's place in a state
	puts    []history.Item // with version 0 if the writer was told none; puts[0] stands for an absent key
	valueAt map[keyVersion]string
	putsOf  map[keyValue]int // how often a value was put, or may have been
}

type keyVersion struct {
	key     string
	version uint64
}

// serialOp is an operation on a serialModel.
type serialOp struct {
	*history.Op
	keys   []int
	writes map[int]int32 // what it puts at each place of the state
}

func newSerialModel() *serialModel {
	return &serialModel{
		keys: map[string]int{}, puts: []history.Item{{Deleted: true}},
		valueAt: map[keyVersion]string{}, putsOf: map[keyValue]int{},
	}
}

func (m *serialModel) add(op *history.Op) *serialOp {
	o := &serialOp{Op: op, writes: map[int]int32{}}
	for _, key := range keysTouched(op) {
		if _, known := m.keys[key]; !known {
			m.keys[key] = len(m.keys)
		}
		o.keys = append(o.keys, m.keys[key])
	}
	if op.Kind == history.Get && op.Status == history.Done {
		m.valueAt[keyVersion{op.Key, op.Version}] = op.Value
	}
	for _, w := range writesOf(op) {
		if w.Deleted {
			o.writes[m.keys[w.Key]] = 0
			continue
		}
		w.Version = op.Version
		o.writes[m.keys[w.Key]] = int32(len(m.puts))
		m.puts = append(m.puts, w)
		m.putsOf[keyValue{w.Key, w.Value}]++
		if w.Version != 0 {
			m.valueAt[keyVersion{w.Key, w.Version}] = w.Value
		}
	}
	return o
}

// writesOf returns what op writes if it takes effect.
func writesOf(op *history.Op) []history.Item {
	switch {
	case op.Status == history.Conflict, op.Status == history.Absent:
		return nil
	case op.Kind == history.Put, op.Kind == history.Delete:
		return []history.Item{{Key: op.Key, Value: op.Value, Deleted: op.Kind == history.Delete}}
	}
	return op.Writes
}

func conditionsOf(op *history.Op) []history.Item {
	if op.If != nil {
		return []history.Item{{Key: op.Key, Version: *op.If}}
	}
	return op.Conditions
}

// allows reports whether op can take effect in state, and get the answer that it got.
func (m *serialModel) allows(state []int32, op *history.Op) bool {
	shown := func(key string) history.Item { return m.puts[state[m.keys[key]]] }
	mayFail := func(c history.Item) bool { return !m.mustBeAt(shown(c.Key), c.Version) }
	mustFail := func(c history.Item) bool { return !m.mayBeAt(shown(c.Key), c.Version) }
	switch {
	case op.Status == history.Conflict:
		return slices.ContainsFunc(conditionsOf(op), mayFail)
	case op.Status == history.Absent:
		return shown(op.Key).Deleted
	case op.Kind == history.Get:
		return shown(op.Key).Value == op.Value && m.mayBeAt(shown(op.Key), op.Version)
	case op.Kind == history.Delete && shown(op.Key).Deleted:
		return false
	}
	return !slices.ContainsFunc(conditionsOf(op), mustFail)
}

// mayBeAt reports whether a key that shows put can be at version.
func (m *serialModel) mayBeAt(put history.Item, version uint64) bool {
	if put.Deleted || put.Version != 0 {
		return put.Version == version
	}
	value, wasNamed := m.valueAt[keyVersion{put.Key, version}]
	return version != 0 && (!wasNamed || value == put.Value)
}

// mustBeAt reports whether a key that shows put can be at no other version.
func (m *serialModel) mustBeAt(put history.Item, version uint64) bool {
	if put.Deleted || put.Version != 0 {
		return put.Version == version
	}
	value, wasNamed := m.valueAt[keyVersion{put.Key, version}]
	return wasNamed && value == put.Value && m.putsOf[keyValue{put.Key, value}] == 1
}
