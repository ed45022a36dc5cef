package mvcc

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
)

// In the log, a transaction is a record of words with one space between them:
//
//	txn if 5:alice 7 if 3:bob 0 at 9 range 3:on/ 0: 0: 2 put 3:bob 2:10 delete 5:alice
//
// A number is decimal. A string is its length, a colon and its bytes, whatever they are. So nothing
// is escaped, and a reader does not have to look at a value to find its end. After "txn" come these
// clauses, in this order:
//
//	if KEY VERSION               for each key in If, sorted
//	at VERSION                   unless At is 0
//	range PREFIX AFTER TO COUNT  for each of Ranges
//	put KEY VALUE                for each key in Put, sorted
//	delete KEY                   for each of Delete
//
// The encoding is canonical: if Decode accepts some bytes, AppendRecord reproduces them.
const recordPrefix = "txn"

// Record returns t encoded for the log. Decode reads it.
func (t Txn) Record() []byte {
	const clause = 32 // estimated size in bytes of one clause, not counting its key and value
	size := clause
	for key := range t.If {
		size += clause + len(key)
	}
	for key, value := range t.Put {
		size += clause + len(key) + len(value)
	}
	return t.AppendRecord(make([]byte, 0, size))
}

// AppendRecord appends the log encoding of t to b. Every range in t must have a Count of 0 or more; Txn.Check verifies that.
func (t Txn) AppendRecord(b []byte) []byte {
	b = append(b, recordPrefix...)
	for _, key := range sortedKeys(t.If) {
		b = appendString(append(b, " if"...), key)
		b = appendNumber(b, uint64(t.If[key]))
	}
	if t.At != 0 {
		b = appendNumber(append(b, " at"...), uint64(t.At))
	}
	for _, r := range t.Ranges {
		b = appendString(append(b, " range"...), r.Prefix)
		b = appendString(b, r.After)
		b = appendString(b, r.To)
		b = appendNumber(b, uint64(r.Count))
	}
	for _, key := range sortedKeys(t.Put) {
		b = appendString(append(b, " put"...), key)
		b = appendString(b, t.Put[key])
	}
	for _, key := range t.Delete {
		b = appendString(append(b, " delete"...), key)
	}
	return b
}

func appendNumber(b []byte, n uint64) []byte {
	return strconv.AppendUint(append(b, ' '), n, 10)
}

func appendString[S string | Value](b []byte, s S) []byte {
	b = appendNumber(b, uint64(len(s)))
	return append(append(b, ':'), s...)
}

// sortedKeys is slices.Sorted(maps.Keys(m)) with a single allocation.
func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// DecodeEntry returns the transaction in a log entry. Its error wraps machine.ErrRecord.
func DecodeEntry(entry []byte) (Txn, error) {
	var t Txn
	if err := Decode(entry, &t); err != nil {
		return Txn{}, fmt.Errorf("a transaction: %w: %w", machine.ErrRecord, err)
	}
	return t, nil
}

// Decode decodes a record into t. The values in t may share memory with b.
//
// An unknown clause or field is an error: it may come from a later version of the program and
// affect the result, so the node must stop. Decode does not check the size limits, which may have been
// different when the transaction was logged.
func Decode(b []byte, t *Txn) error {
	clauses, isRecord := bytes.CutPrefix(b, []byte(recordPrefix))
	if !isRecord {
		return decodeOldEntry(b, t)
	}

	r := recordReader{rest: clauses}
	*t = r.txn()
	if r.bad || len(r.rest) > 0 {
		return fmt.Errorf("the record cannot be read from byte %d on: %+.20q", len(b)-len(r.rest)+1, r.rest)
	}
	return nil
}

// recordReader consumes words from the front of a record. After the first error it consumes nothing
// more, so its caller has to check only once, at the end.
type recordReader struct {
	rest []byte
	bad  bool
}

func (r *recordReader) txn() (t Txn) {
	for key := ""; r.take(" if"); {
		key = r.keyAfter(key, t.If == nil)
		if t.If == nil {
			t.If = map[string]kv.Version{}
		}
		t.If[key] = kv.Version(r.number())
	}
	if r.take(" at") {
		t.At = kv.Version(r.number())
		r.require(t.At != 0)
	}
	for r.take(" range") {
		prefix, after, to, count := r.bytes(), r.bytes(), r.bytes(), r.number()
		r.require(count <= math.MaxInt)
		t.Ranges = append(t.Ranges, Range{string(prefix), string(after), string(to), int(count)})
	}
	for key := ""; r.take(" put"); {
		key = r.keyAfter(key, t.Put == nil)
		if t.Put == nil {
			t.Put = map[string]Value{}
		}
		t.Put[key] = r.bytes()
	}
	for r.take(" delete") {
		t.Delete = append(t.Delete, string(r.bytes()))
	}
	return t
}

// keyAfter reads the next key of a sorted list. Every key but the first must sort after the previous key.
func (r *recordReader) keyAfter(previous string, first bool) string {
	key := string(r.bytes())
	r.require(first || key > previous)
	return key
}

// bytes reads a length-prefixed string, such as " 5:alice", and returns its contents.
func (r *recordReader) bytes() []byte {
	n := r.number()
	if !r.require(r.take(":") && n <= uint64(len(r.rest))) {
		return nil
	}
	s := r.rest[:n:n]
	r.rest = r.rest[n:]
	return s
}

// number reads a space and a number.
func (r *recordReader) number() uint64 {
	if !r.require(r.take(" ")) {
		return 0
	}
	n, width := leadingNumber(r.rest)
	r.require(width > 0)
	r.rest = r.rest[width:]
	return n
}

// take consumes the given word if the unread input begins with it, and reports whether it did.
func (r *recordReader) take(word string) bool {
	if r.bad || !bytes.HasPrefix(r.rest, []byte(word)) {
		return false
	}
	r.rest = r.rest[len(word):]
	return true
}

// require marks the record as malformed if ok is false. It returns ok.
func (r *recordReader) require(ok bool) bool {
	r.bad = r.bad || !ok
	return ok
}

// leadingNumber parses the decimal number at the start of b, and returns its value and its width in digits. The width
// is 0 if there is no number, or if the number has a leading zero or is too large.
func leadingNumber(b []byte) (n uint64, width int) {
	for width < len(b) && '0' <= b[width] && b[width] <= '9' {
		width++
	}
	n, err := strconv.ParseUint(string(b[:width]), 10, 64)
	if err != nil || (width > 1 && b[0] == '0') {
		return 0, 0
	}
	return n, width
}
