package twophase

import (
	"iter"
	"slices"

	"zeyrho/steps/01-map/kv"
)

// hidden is the prefix of all notes. It is not UTF-8, so notes sort after all other keys.
const hidden = "\xff"

// noteKey returns the key of the note about the transaction id. The note's value is "decide",
// "cancel", or the JSON of a promise.
func noteKey(id string) string { return hidden + id }

func isNote(it kv.Item) bool { return it.Key >= hidden }

// isPromise reports whether a note is a promise, not an outcome.
func isPromise(note kv.Item) bool {
	isOurs := note.Key > hidden && note.Key < hidden+hidden // other hidden keys belong to an outer map
	return isOurs && Do(note.Value) != Decide && Do(note.Value) != Cancel
}

// Tree is a Map, or a Map as it once was.
type Tree interface {
	From(key string) iter.Seq[kv.Item]
	Scan(r kv.Range) kv.Page
}

// Scan scans t as a client may see it: without the notes.
func Scan(t Tree, r kv.Range) kv.Page {
	page := t.Scan(r)
	if i := slices.IndexFunc(page.Items, isNote); i >= 0 {
		return kv.Page{Items: page.Items[:i]}
	}

	if page.More { // but perhaps only notes
		last := page.Items[len(page.Items)-1]
		next := t.Scan(kv.Range{Prefix: r.Prefix, After: last.Key, Limit: 1})
		page.More = !isNote(next.Items[0])
	}
	return page
}

// Len returns the number of keys, not counting notes.
func (m *Map) Len() int {
	n := m.Map.Len()
	for range m.From(hidden) {
		n--
	}
	return n
}
