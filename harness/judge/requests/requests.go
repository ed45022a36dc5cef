// Package requests lists the kinds of request that a client can send to a store.
//
// This is the one list of the protocol's requests. Every family of tests takes its requests from All, so that none
// forgets lists, sessions or transactions. Package edgecase does the same for keys and values.
package requests

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
)

// Verb is what a request does with its key.
type Verb string

// The verbs.
const (
	Get    Verb = "get"
	List   Verb = "list"
	Put    Verb = "put"
	Delete Verb = "delete"
	Check  Verb = "check" // the key is only in a transaction's condition
)

// Condition is what a request demands of its key.
type Condition string

// The conditions.
const (
	Always    Condition = ""
	IfVersion Condition = "if version"
	IfAbsent  Condition = "if absent"
)

// Form is a request without its data.
type Form struct {
	Verb      Verb
	Condition Condition
	InTxn     bool // it is a transaction, which also puts another key
	InSession bool
}

// Features says what a store offers, apart from reads and writes of single keys.
type Features struct{ Sessions, Txns bool }

// All returns every form that a store with these features must understand.
func All(features Features) []Form {
	return append([]Form{{Verb: Get}, {Verb: List}}, Writes(features)...)
}

// Writes is All without the reads.
func Writes(features Features) []Form {
	forms := []Form{
		{Verb: Put},
		{Verb: Put, Condition: IfVersion},
		{Verb: Put, Condition: IfAbsent},
		{Verb: Delete},
		{Verb: Delete, Condition: IfVersion},
	}
	if features.Txns {
		for _, f := range forms {
			f.InTxn = true
			forms = append(forms, f)
		}
		forms = append(forms,
			Form{Verb: Check, Condition: IfVersion, InTxn: true},
			Form{Verb: Check, Condition: IfAbsent, InTxn: true})
	}
	if features.Sessions {
		for _, f := range forms {
			f.InSession = true
			forms = append(forms, f)
		}
	}
	return forms
}

// IsRead reports whether a request of this form never changes anything.
func (f Form) IsRead() bool { return f.Verb == Get || f.Verb == List }

// NeedsKey reports whether a write of this form has its full effect only if its key exists.
func (f Form) NeedsKey() bool { return f.Condition == IfVersion || f.Verb == Delete }

// String returns a name that no other form has, such as "put if absent in a session".
func (f Form) String() string {
	name := strings.TrimSpace(string(f.Verb) + " " + string(f.Condition))
	if f.InTxn {
		name += " in a transaction"
	}
	if f.InSession {
		name += " in a session"
	}
	return name
}

// Request is a form with its data. It ignores the data that its form has no use for.
type Request struct {
	Form
	Key     string // for a list, the prefix
	Value   string
	Version int
	Other   string // the key that a transaction also sets to Value; "" for none
	Session string
	Number  int
}

// PutOf returns a plain write.
func PutOf(key, value string) Request { return Request{Verb: Put, Key: key, Value: value} }

// Txn is the body of a transaction.
type Txn struct {
	If     map[string]int    `json:"if,omitempty"` // 0 means absent
	Put    map[string]string `json:"put,omitempty"`
	Delete []string          `json:"delete,omitempty"`
}

// Keys returns every key that t reads or writes.
func (t Txn) Keys() []string {
	return slices.Concat(slices.Sorted(maps.Keys(t.If)), slices.Sorted(maps.Keys(t.Put)), t.Delete)
}

// String returns t as a narrative shows it.
func (t Txn) String() string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(t.If)) {
		parts = append(parts, fmt.Sprintf("if %s is %s", key, DescribeVersion(t.If[key])))
	}
	for _, key := range slices.Sorted(maps.Keys(t.Put)) {
		parts = append(parts, fmt.Sprintf("put %s = %s", key, describe.ValueExcerpt(t.Put[key])))
	}
	for _, key := range t.Delete {
		parts = append(parts, "delete "+key)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// DescribeVersion says in words what a condition demands.
func DescribeVersion(version int) string {
	if version == 0 {
		return "absent"
	}
	return fmt.Sprint("at version ", version)
}

// Txn returns what q demands and writes, as a transaction. A model can so treat all writes alike.
func (q Request) Txn() Txn {
	t := Txn{If: map[string]int{}, Put: map[string]string{}}
	switch q.Condition {
	case IfVersion:
		t.If[q.Key] = q.Version
	case IfAbsent:
		t.If[q.Key] = 0
	}
	switch q.Verb {
	case Put:
		t.Put[q.Key] = q.Value
	case Delete:
		t.Delete = []string{q.Key}
	}
	if q.InTxn && q.Other != "" {
		t.Put[q.Other] = q.Value
	}
	return t
}

// HTTP returns q as it is sent.
func (q Request) HTTP() curl.Request {
	sent := curl.Request{Path: curl.KeyPath(q.Key), Header: q.header()}
	switch {
	case q.InTxn:
		body, _ := json.Marshal(q.Txn()) // strings and numbers cannot fail
		sent.Method, sent.Path, sent.Body = http.MethodPost, "/txn", string(body)
	case q.Verb == List:
		sent.Method, sent.Path = http.MethodGet, "/kv?limit=1000&prefix="+url.QueryEscape(q.Key)
	case q.Verb == Get:
		sent.Method = http.MethodGet
	case q.Verb == Put:
		sent.Method, sent.Body = http.MethodPut, q.Value
	case q.Verb == Delete:
		sent.Method = http.MethodDelete
	}
	return sent
}

func (q Request) header() string {
	var lines []string
	switch {
	case q.InTxn:
		lines = append(lines, curl.JSONHeader)
	case q.Condition == IfVersion:
		lines = append(lines, fmt.Sprintf(`If-Match: "%d"`, q.Version))
	case q.Condition == IfAbsent:
		lines = append(lines, "If-None-Match: *")
	}
	if q.InSession {
		lines = append(lines, fmt.Sprintf("Idempotency-Key: %s/%d", q.Session, q.Number))
	}
	return strings.Join(lines, "\n")
}
