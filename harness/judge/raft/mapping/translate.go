package mapping

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/lazyregexp"
)

// Whatever a Map does not know stays as it is: other paths, other fields, and a body that is not a JSON object.

// RequestToPages translates a request that the store has sent.
func (m Map) RequestToPages(path string, body []byte) (string, []byte) {
	kind, known := findKind(path, m.path)
	if !known {
		return path, body
	}
	return pagesPath(kind), m.toPages(requestOf(kind), body)
}

// ReplyToPages translates the store's reply to a request that it received at path.
func (m Map) ReplyToPages(path string, body []byte) []byte {
	if kind, known := findKind(path, m.path); known {
		return m.toPages(replyTo(kind), body)
	}
	return body
}

func findKind(path string, pathOf func(raftwatch.Kind) string) (raftwatch.Kind, bool) {
	for _, kind := range kinds {
		if pathOf(kind) == path {
			return kind, true
		}
	}
	return "", false
}

// keepsBodies reports whether m changes at most the paths.
func (m Map) keepsBodies() bool {
	return len(m.names) == 0 && !m.nodesFromZero && !m.indexesFromZero && !m.emptyTermMinusOne
}

// keepsEntries reports whether m changes nothing in an entry.
func (m Map) keepsEntries() bool {
	return !m.indexesFromZero && !slices.ContainsFunc(fields, func(f field) bool { return f.of == entry && m.name(f) != f.name })
}

// omittedIfZero holds the indexes that the judge would take for zero if a store left them out.
var omittedIfZero = map[object][]string{"RequestVote": {"LastLogIndex"}, "AppendEntries": {"PrevLogIndex", "LeaderCommit"}}

func (m Map) toPages(of object, text []byte) []byte {
	return m.editObject(text, func(o JSONObject) {
		o.rename(of, m.name, func(f field) string { return f.name })
		for _, name := range omittedIfZero[of] {
			if m.indexesFromZero && o.spelling(name) == "" {
				o[name] = json.RawMessage("0")
			}
		}
		m.shiftNumbers(o, +1)
		m.editEntries(o, m.toPages)
	})
}

func (m Map) toStore(of object, text []byte) []byte {
	return m.editObject(text, func(o JSONObject) {
		m.editEntries(o, m.toStore)
		m.shiftNumbers(o, -1)
		o.rename(of, func(f field) string { return f.name }, m.name)
	})
}

// indexName matches the folded name of a field that holds an index. That includes a store's own, such as
// ConflictIndex. Taking another number for an index does no harm, since the way back undoes it.
var indexName = lazyregexp.New(`index|idx|^leadercommit$|^match$`)

// shiftNumbers adds by to the numbers that the store counts from lower down. o has the names of the pages.
func (m Map) shiftNumbers(o JSONObject, by int) {
	for name, value := range o {
		n, ok := readNumber(value)
		if !ok {
			continue
		}
		folded := raftwatch.FoldName(name)
		isNode := folded == "candidateid" || folded == "leaderid"
		isEmptyTerm := (folded == "prevlogterm" || folded == "lastlogterm") && min(n, n+by) == -1
		if m.nodesFromZero && isNode || m.indexesFromZero && indexName().MatchString(folded) || m.emptyTermMinusOne && isEmptyTerm {
			o[name] = bytes.Replace(value, bytes.Trim(value, `"`), []byte(strconv.Itoa(n+by)), 1) // any quotes stay
		}
	}
}

// readNumber reads a whole number, which some stores keep as text.
func readNumber(value json.RawMessage) (n int, ok bool) {
	const longest = 20
	if len(value) > longest {
		return 0, false
	}
	n, err := strconv.Atoi(string(bytes.Trim(value, `"`)))
	return n, err == nil
}

// JSONObject is a JSON object whose values have not been parsed.
type JSONObject map[string]json.RawMessage

// ParseObject returns nil unless text is a JSON object.
func ParseObject(text []byte) JSONObject {
	var o JSONObject
	if json.Unmarshal(text, &o) != nil {
		return nil
	}
	return o
}

// editObject returns text after edit, or unchanged if it is not a JSON object or m changes no body.
func (m Map) editObject(text []byte, edit func(JSONObject)) []byte {
	if m.keepsBodies() {
		return text
	}
	o := ParseObject(text)
	if o == nil {
		return text
	}
	edit(o)
	edited, _ := json.Marshal(o) // every value has been parsed or written as JSON
	return edited
}

// spelling returns how o spells a name, or "" if it has no such field.
func (o JSONObject) spelling(name string) string {
	for spelt := range o {
		if sameName(spelt, name) {
			return spelt
		}
	}
	return ""
}

// rename renames all fields at once, so two of them may swap their names.
func (o JSONObject) rename(of object, from, to func(field) string) {
	renamed := JSONObject{}
	for _, f := range fields {
		if f.of != of || from(f) == to(f) {
			continue
		}
		if spelt := o.spelling(from(f)); spelt != "" {
			renamed[to(f)] = o[spelt]
			delete(o, spelt)
		}
	}
	maps.Copy(o, renamed)
}

// editEntries translates the entries in o, which has the names of the pages.
func (m Map) editEntries(o JSONObject, translate func(object, []byte) []byte) {
	if m.keepsEntries() { // they are most of a message, and some leaders repeat them with every heartbeat
		return
	}
	if spelt := o.spelling("LastIncluded"); spelt != "" {
		o[spelt] = translate(entry, o[spelt])
	}
	spelt := o.spelling("Entries")
	var entries []json.RawMessage
	if json.Unmarshal(o[spelt], &entries) != nil || len(entries) == 0 {
		return
	}
	for i := range entries {
		entries[i] = translate(entry, entries[i])
	}
	o[spelt], _ = json.Marshal(entries) // see editObject
}
