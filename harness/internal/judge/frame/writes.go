package frame

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/awkward"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/requests"
)

// This file holds the writes that cost so little that every run makes them.

// newKey returns a key that nobody has written.
func (f *Frame) newKey(kind string) string { return fmt.Sprintf("drawn-%s-%d", kind, f.values.Add(1)) }

// put returns a write of a value that nobody has written, padded to size bytes.
func (f *Frame) put(key string, size int) requests.Request {
	value := fmt.Sprint("d", f.values.Add(1))
	return putOf(key, value+strings.Repeat("+", max(0, size-len(value))))
}

func putOf(key, value string) requests.Request {
	return requests.Request{Form: requests.Form{Verb: requests.Put}, Key: key, Value: value}
}

func deleteOf(key string) requests.Request {
	return requests.Request{Form: requests.Form{Verb: requests.Delete}, Key: key}
}

// WriteOddData leaves things in the store that the ending will look for: odd keys and values, and a session's answer.
func (f *Frame) WriteOddData() {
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
	txn := requests.Txn{Put: map[string]string{f.newKey("txn"): "1", f.newKey("txn"): ""}, Delete: []string{deleted}}
	body, _ := json.Marshal(txn) // strings cannot fail
	return curl.Request{Method: http.MethodPost, Path: "/txn", Body: string(body), Header: curl.JSONHeader}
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
	q := f.put(f.newKey("session"), 0)
	q.InSession, q.Session, q.Number = true, session, 1
	q.Version = f.write(q)

	wanted := effect(f.rng.IntN(int(effectCount)))
	_, hasTxns := f.offered.Load("/txn")
	forms := slices.DeleteFunc(requests.Writes(requests.Features{Sessions: true, Txns: hasTxns}), func(form requests.Form) bool {
		return !form.InSession || !wanted.isPossibleFor(form)
	})
	q.Form, q.Number = forms[f.formRNG.IntN(len(forms))], 2
	q.Value, q.Other = q.Value+"-again", q.Key+"-other"
	if wanted == findsNothing {
		q.Key = f.newKey("session")
	}
	f.write(q)

	if wanted == conflicts {
		f.write(deleteOf(q.Key))
	} else {
		f.write(f.put(q.Key, 0))
	}
}

// effect is what a write does. A store may keep the answers of one effect and forget the others.
type effect int

const (
	puts effect = iota
	deletes
	conflicts    // 412
	findsNothing // 404
	effectCount
)

// isPossibleFor reports whether a write of this form has the effect. Except for findsNothing, its key is at the version
// that it names.
func (e effect) isPossibleFor(form requests.Form) bool {
	switch {
	case e == findsNothing:
		return form.Verb == requests.Delete && form.Condition == requests.Always && !form.InTxn
	case form.Condition == requests.IfAbsent:
		return e == conflicts
	case form.Verb == requests.Delete:
		return e == deletes
	}
	return e == puts
}
