package frame

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/awkward"
	"zeyrho/harness/internal/curl"
)

// This file holds the writes that cost so little that every run makes them.

// newKey returns a key that nobody has written.
func (f *Frame) newKey(kind string) string { return fmt.Sprintf("drawn-%s-%d", kind, f.values.Add(1)) }

// put returns a write of a value that nobody has written, padded to size bytes.
func (f *Frame) put(key string, size int) curl.Request {
	value := fmt.Sprint("d", f.values.Add(1))
	return putOf(key, value+strings.Repeat("+", max(0, size-len(value))))
}

func putOf(key, value string) curl.Request {
	return curl.Request{Method: http.MethodPut, Path: curl.KeyPath(key), Body: value}
}

func deleteOf(key string) curl.Request {
	return curl.Request{Method: http.MethodDelete, Path: curl.KeyPath(key)}
}

// Sow leaves things in the store that the ending will look for: odd keys and values, and a session's answer.
func (f *Frame) Sow() {
	for _, value := range awkward.Values() {
		if value == "" || value == awkward.Binary || f.rng.IntN(3) == 0 { // those two are mangled most often
			f.write(putOf(f.newKey("odd"), value))
		}
	}
	keys := awkward.Keys()
	for _, i := range f.rng.Perm(len(keys))[:len(keys)/4] {
		f.write(f.put(keys[i], 0))
	}
	if f.features.Txns {
		f.transact()
	}
	if f.features.Sessions {
		f.useSession()
	}
}

// transact replaces one key with two others.
func (f *Frame) transact() {
	old := f.newKey("txn")
	f.write(f.put(old, 0))
	f.askIfOffered(f.txn(old))
}

// txn returns a transaction that deletes a key and writes two new ones.
func (f *Frame) txn(deleted string) curl.Request {
	body := fmt.Sprintf(`{"put":{%q:"1",%q:""},"delete":[%q]}`, f.newKey("txn"), f.newKey("txn"), deleted)
	return curl.Request{Method: http.MethodPost, Path: "/txn", Body: body, Header: curl.JSONHeader}
}

// openSession returns the name of a new session. No name may come twice, even after a restart.
func (f *Frame) openSession() (name string, ok bool) {
	q := curl.Request{Method: http.MethodPost, Path: "/sessions"}
	a, ok := f.askIfOffered(q)
	var opened struct{ Session string }
	if !ok || json.Unmarshal([]byte(a.Text), &opened) != nil { // a test of sessions says what is wrong with that
		return "", false
	}
	if _, isUsed := f.sessions.LoadOrStore(opened.Session, true); isUsed {
		f.fail(history.Event{}, q, a, "201 Created, and a new name. An earlier session has this one, and no name may be used again, even after a restart")
		return "", false
	}
	return opened.Session, true
}

// useSession opens a session and draws its last write. Then it changes that key, so that the write would get
// another answer if it were applied again.
func (f *Frame) useSession() {
	session, ok := f.openSession()
	if !ok {
		return
	}
	numbered := func(q curl.Request, number int) curl.Request {
		q.Header = strings.TrimSpace(fmt.Sprintf("%s\nIdempotency-Key: %s/%d", q.Header, session, number))
		return q
	}

	key := f.newKey("session")
	f.write(numbered(f.put(key, 0), 1))
	switch f.rng.IntN(4) {
	case 0:
		f.write(numbered(f.put(key, 0), 2))
		f.write(f.put(key, 0))
	case 1:
		f.write(numbered(deleteOf(key), 2))
		f.write(f.put(key, 0))
	case 2: // 412
		ifAbsent := f.put(key, 0)
		ifAbsent.Header = "If-None-Match: *"
		f.write(numbered(ifAbsent, 2))
		f.write(deleteOf(key))
	case 3: // 404
		absent := f.newKey("session")
		f.write(numbered(deleteOf(absent), 2))
		f.write(f.put(absent, 0))
	}
}
