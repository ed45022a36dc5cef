package curl

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/history"
)

// This file translates the protocol's requests and answers into those of a history.

// KeyPath returns the path of a key.
func KeyPath(key string) string { return "/kv/" + url.PathEscape(key) }

// headers returns q's extra headers.
func (q Request) headers() http.Header {
	all := http.Header{}
	for line := range strings.Lines(q.Header) {
		name, value, _ := strings.Cut(line, ":")
		all.Add(name, strings.TrimSpace(value))
	}
	return all
}

var kindsByMethod = map[string]history.Kind{http.MethodGet: history.Get, http.MethodPut: history.Put, http.MethodDelete: history.Delete}

// operationOf returns what q asks for. ok is false if q is about no key, as when it opens a session.
func operationOf(q Request) (op history.Op, ok bool) {
	address, err := url.Parse(q.Path)
	if err != nil {
		return op, false
	}
	key, hasKey := strings.CutPrefix(address.Path, "/kv/")
	switch {
	case q.Method == http.MethodGet && address.Path == "/kv":
		query := address.Query()
		limit, _ := strconv.Atoi(query.Get("limit")) // 0 if there is none
		return history.Op{Kind: history.Scan, Key: query.Get("prefix"), After: query.Get("after"), Limit: limit}, true
	case q.Method == http.MethodPost && address.Path == "/txn":
		return txnOf(q.Body)
	case !hasKey || key == "" || kindsByMethod[q.Method] == "":
		return op, false
	case q.Method == http.MethodGet:
		return history.Op{Kind: history.Get, Key: key}, true
	}
	return history.Op{Kind: kindsByMethod[q.Method], Key: key, Value: q.Body, If: conditionOf(q)}, true
}

// conditionOf returns the version that a write requires, or nil.
func conditionOf(q Request) *uint64 {
	if q.headers().Get("If-None-Match") == "*" {
		return new(uint64)
	}
	if version := versionIn(q.headers().Get("If-Match")); version > 0 {
		return &version
	}
	return nil
}

// versionIn returns the version in an ETag, or 0.
func versionIn(etag string) uint64 {
	version, _ := strconv.ParseUint(strings.Trim(etag, `"`), 10, 64)
	return version
}

// txnOf returns the conditions and the writes of a transaction's body.
func txnOf(body string) (op history.Op, ok bool) {
	var txn struct {
		If     map[string]uint64
		Put    map[string]string
		Delete []string
	}
	if json.Unmarshal([]byte(body), &txn) != nil {
		return op, false
	}
	return TxnOp(txn.If, txn.Put, txn.Delete), true
}

// TxnOp returns a transaction as a history records it.
func TxnOp(conditions map[string]uint64, put map[string]string, deleted []string) history.Op {
	op := history.Op{Kind: history.Txn}
	for _, key := range slices.Sorted(maps.Keys(conditions)) {
		op.Conditions = append(op.Conditions, history.Item{Key: key, Version: conditions[key]})
	}
	for _, key := range slices.Sorted(maps.Keys(put)) {
		op.Writes = append(op.Writes, history.Item{Key: key, Value: put[key]})
	}
	for _, key := range deleted {
		op.Writes = append(op.Writes, history.Item{Key: key, Deleted: true})
	}
	return op
}

// answerTo returns what a says about op. An answer that does not fit the protocol leaves op unknown.
func answerTo(op history.Op, a Reply) history.Answer {
	unknown := history.Answer{Outcome: history.Unknown, Error: a.String()}
	switch {
	case a.LeavesUnknown():
		return unknown
	case a.OK():
		if said, fits := successOf(op, a); fits {
			return said
		}
		return unknown
	case a.StatusCode == http.StatusPreconditionFailed && op.Kind == history.Txn:
		return history.Answer{Outcome: history.OK, Status: history.Conflict}
	case a.StatusCode == http.StatusPreconditionFailed && op.If != nil:
		return history.Answer{Outcome: history.OK, Status: history.Conflict, Version: a.Version()}
	case a.StatusCode == http.StatusNotFound && op.Kind == history.Delete && op.If != nil && *op.If > 0: // RFC 9110's way to say 412
		return history.Answer{Outcome: history.OK, Status: history.Conflict}
	case a.StatusCode == http.StatusNotFound && (op.Kind == history.Get || op.Kind == history.Delete):
		return history.Answer{Outcome: history.OK, Status: history.Absent}
	}
	return history.Answer{Outcome: history.Fail, Error: a.String()}
}

// LeavesUnknown reports whether the request may or may not have happened. A 503 says that it has not, unless
// it has the code with which our steps ask for a retry of a session's write.
func (a Reply) LeavesUnknown() bool {
	if a.Err == nil && a.StatusCode == http.StatusServiceUnavailable {
		var problem struct{ Code string }
		return json.Unmarshal([]byte(a.Text), &problem) == nil && problem.Code == "in-progress"
	}
	return a.Err != nil || a.StatusCode >= http.StatusInternalServerError
}

// successOf reads an answer whose status is 2xx.
func successOf(op history.Op, a Reply) (said history.Answer, fits bool) {
	said = history.Answer{Outcome: history.OK, Status: history.Done}
	if op.AcrossGroups { // a version in its answer means nothing
		return said, true
	}
	if op.Kind == history.Scan {
		said.Items, said.More, fits = a.Page()
		return said, fits
	}
	if op.Kind == history.Get {
		said.Value, said.Version = a.Text, versionIn(a.Header.Get("ETag"))
	} else {
		said.Version = a.Version()
	}
	return said, said.Version > 0
}

// StatusOf returns the status of a, the answer to q. The answer to a call between nodes has it in its body.
func (a Reply) StatusOf(q Request) int {
	var result struct{ Status int }
	if strings.HasPrefix(q.Path, "/rpc/") && a.OK() && json.Unmarshal([]byte(a.Text), &result) == nil && result.Status != 0 {
		return result.Status
	}
	return a.StatusCode
}

// Version returns the version in the answer to a write, from its ETag or its body, or 0.
func (a Reply) Version() uint64 {
	var body struct{ Version uint64 }
	_ = json.Unmarshal([]byte(a.Text), &body) // most answers have no body
	return cmp.Or(versionIn(a.Header.Get("ETag")), body.Version)
}

// Page reads the answer to a list. ok is false if it is not one.
func (a Reply) Page() (items []history.Item, more, ok bool) {
	var page struct {
		Items []struct {
			Key     string
			Value   []byte
			Version uint64
		}
		More bool
	}
	if !a.OK() || json.Unmarshal([]byte(a.Text), &page) != nil {
		return nil, false, false
	}
	for _, item := range page.Items {
		items = append(items, history.Item{Key: item.Key, Value: string(item.Value), Version: item.Version})
	}
	return items, page.More, true
}
