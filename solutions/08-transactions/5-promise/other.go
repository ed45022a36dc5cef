//go:build solution

package promise

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

func (m *Map) part(v kv.Version, p Part, text []byte) kv.Result {
	note := kv.Put(hidden+p.ID, []byte(p.Do))
	known, open := m.Get(note.Key), m.Open.index(p.ID)
	if p.Do == Keep || p.Do == Forget {
		return m.over(v, p, open, note.Key)
	}
	if same := open >= 0 && p.Do == Promise || string(known.Value) == string(p.Do); same {
		return m.Try(v, mvcc.Txn{})
	}
	if known.Exists() {
		m.Map.Map.Change(v)
		return kv.Result{Status: kv.Conflict, Version: known.Version}
	}
	if m.Open.InTheWay(*p.Txn) != nil {
		return m.putOff(v)
	}
	if p.Do != Promise {
		return m.Try(v, *p.Txn, note)
	}
	seen := *p.Txn
	seen.Put, seen.Delete, note.Value = nil, nil, text
	r := m.Try(v, seen, note)
	if r.Status == kv.Done {
		m.Open = append(m.Open, p)
	}
	return r
}

// over ends a promise or drops a note. A promise that is missing has been kept already.
func (m *Map) over(v kv.Version, p Part, open int, note string) kv.Result {
	if p.Do == Keep && open < 0 {
		return m.Try(v, mvcc.Txn{})
	}
	writes := mvcc.Txn{}
	if t := m.end(open); p.Do == Keep {
		writes.Put, writes.Delete = t.Put, t.Delete
	}
	return m.Try(v, writes, kv.Delete(note))
}
