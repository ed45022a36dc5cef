package mvcc

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"math"
	"slices"
	"unicode/utf8"

	"zeyrho/steps/01-map/kv"
)

// readUsual reads a transaction in one pass, provided that it is spelt the way that programs usually
// spell it. It is only a short cut: if it reports true, Parse would have given the same result.
// Everything else is left to Parse, which accepts it or says what is wrong.
func readUsual(b []byte) (Txn, bool) {
	if !utf8.Valid(b) {
		return Txn{}, false
	}

	u := usual{scanner: scanner{text: b}}
	t := u.txn()
	u.skipSpace()
	return t, !u.gaveUp && u.next == len(b)
}

// usual is the state of readUsual. Once it has given up, its results mean nothing.
type usual struct {
	scanner
	gaveUp bool
}

func (u *usual) txn() (t Txn) {
	u.fields(func(name string) {
		switch name {
		case "if":
			t.If = byKey(u, func() kv.Version { return kv.Version(u.number()) })
		case "at":
			t.At = kv.Version(u.number())
		case "ranges":
			t.Ranges = array(u, u.oneRange)
		case "put":
			t.Put = byKey(u, u.oneValue)
		case "delete":
			t.Delete = array(u, func() string { return string(u.unquoted()) })
		default:
			u.gaveUp = true
		}
	})
	return t
}

func (u *usual) oneRange() (r Range) {
	u.fields(func(name string) {
		switch name {
		case "prefix":
			r.Prefix = string(u.unquoted())
		case "after":
			r.After = string(u.unquoted())
		case "to":
			r.To = string(u.unquoted())
		case "count":
			count := u.number()
			u.need(count <= math.MaxInt)
			r.Count = int(count)
		default:
			u.gaveUp = true
		}
	})
	return r
}

func (u *usual) oneValue() Value {
	if !u.take('{') {
		return bytes.Clone(u.unquoted())
	}

	u.need(string(u.name()) == "base64")
	text := u.unquoted()
	value, err := base64.StdEncoding.AppendDecode([]byte{}, text)
	u.need(err == nil && !bytes.ContainsAny(text, "\r\n") && u.take('}')) // package base64 skips line breaks
	return value
}

// fields reads an object that stands for a struct. For each name, field reads the value.
func (u *usual) fields(field func(name string)) {
	seen := make([]string, 0, 5)
	u.items('{', '}', func() {
		name := string(u.name())
		u.need(!slices.Contains(seen, name))
		seen = append(seen, name)
		field(name)
	})
}

// byKey reads an object that stands for a map.
func byKey[V any](u *usual, value func() V) map[string]V {
	all := map[string]V{}
	u.items('{', '}', func() {
		key := string(u.name())
		_, twice := all[key]
		u.need(!twice)
		all[key] = value()
	})
	return all
}

func array[V any](u *usual, item func() V) []V {
	all := []V{}
	u.items('[', ']', func() { all = append(all, item()) })
	return all
}

// items reads two brackets and the commas between them, and calls item for the rest.
func (u *usual) items(opening, closing byte, item func()) {
	u.need(u.take(opening))
	for n := 0; !u.gaveUp && !u.take(closing); n++ {
		u.need(n < MaxKeys && (n == 0 || u.take(',')))
		item()
	}
}

// name reads a string and the colon after it.
func (u *usual) name() []byte {
	name := u.unquoted()
	u.need(u.take(':'))
	return name
}

// unquoted reads a string. The result may share memory with the text.
func (u *usual) unquoted() []byte {
	if u.sees('"') {
		text, _, closed := bytes.Cut(u.text[u.next+1:], []byte(`"`))
		if closed && !slices.ContainsFunc(text, needsEscape) {
			u.next += len(text) + len(`""`)
			return text
		}
	}

	var text string
	quoted, err := u.quoted()
	u.need(err == nil && !hasLoneSurrogate(quoted) && json.Unmarshal(quoted, &text) == nil)
	return []byte(text)
}

// needsEscape reports whether c cannot stand for itself in a JSON string.
func needsEscape(c byte) bool { return c < ' ' || c == '\\' || c == '"' }

// number reads digits. If a fraction or an exponent follows, items will miss its comma.
func (u *usual) number() uint64 {
	u.skipSpace()
	n, width := leadingNumber(u.text[u.next:])
	u.need(width > 0)
	u.next += width
	return n
}

// need gives up unless ok is true.
func (u *usual) need(ok bool) { u.gaveUp = u.gaveUp || !ok }
