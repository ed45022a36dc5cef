//go:build starter

package promise

import "zeyrho/steps/01-map/kv"

// part carries out p, a part of a transaction across several groups. Its JSON is text.
//
// EXERCISE 8.5: this version writes at once, whatever it is asked, and remembers nothing.
func (m *Map) part(v kv.Version, p Part, text []byte) kv.Result {
	note, noNote := kv.Put(hidden+p.ID, []byte(p.Do)), kv.Delete(hidden+p.ID)
	first, promised := m.Get(note.Key), m.Open.index(p.ID)
	_, _, _ = noNote, first, promised
	return m.Try(v, *p.Txn)
}
