package testbed

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
)

// Request is something to ask a group.
type Request struct {
	Sender string // who sends it, in the narrative
	Text   string // what the narrative calls it
	Topic  string // see Line

	sent       curl.Request
	repeatable bool // sending it twice does no harm
}

// Txn is the body of a transaction.
type Txn = requests.Txn

const client = "client"

// From returns a client's request, with its key as the topic. The narrative calls its session by its name. For an
// alias, leave the session out and call Numbered.
func From(r requests.Request) Request {
	if r.InSession {
		r.InSession = false
		return From(r).Numbered(r.Session, r.Session, r.Number)
	}
	return Request{Sender: client, Text: describeRequest(r), Topic: r.Key, sent: r.HTTP(), repeatable: r.IsRead()}
}

func describeRequest(r requests.Request) string {
	text := string(r.Verb) + " " + r.Key
	switch {
	case r.InTxn:
		return "txn " + r.Txn().String()
	case r.Verb == requests.List:
		text += "…"
	case r.Verb == requests.Put:
		text += " = " + Shown(r.Value)
	}
	if version, isConditional := r.Txn().If[r.Key]; isConditional {
		text += " if " + requests.DescribeVersion(version)
	}
	return text
}

// Get returns a request that reads a key.
func Get(key string) Request {
	return From(requests.Request{Verb: requests.Get, Key: key})
}

// List returns a request for the keys that begin with prefix.
func List(prefix string) Request {
	return From(requests.Request{Verb: requests.List, Key: prefix})
}

// Put returns a request that writes a key.
func Put(key, value string) Request { return From(requests.PutOf(key, value)) }

// PutIf is Put with the condition that the key is at a version; 0 means absent.
func PutIf(key, value string, version int) Request {
	form := requests.Form{Verb: requests.Put, Condition: requests.IfVersion}
	if version == 0 {
		form.Condition = requests.IfAbsent
	}
	return From(requests.Request{Form: form, Key: key, Value: value, Version: version})
}

// Delete returns a request that deletes a key.
func Delete(key string) Request {
	return From(requests.Request{Verb: requests.Delete, Key: key})
}

// OpenSession returns a request for a new session.
func OpenSession() Request {
	return Request{Sender: client, Text: "open a session", sent: post("/sessions", ""), repeatable: true}
}

func post(path, body string) curl.Request {
	return curl.Request{Method: http.MethodPost, Path: path, Body: body, Header: curl.JSONHeader}
}

// Transact returns a request for a transaction.
func Transact(t Txn) Request {
	q := RawTransact(encode(t))
	q.Text = "txn " + t.String()
	return q
}

// RawTransact is Transact with a body that may be anything. The narrative shows that body.
func RawTransact(body string) Request {
	return Request{Sender: client, Text: "txn " + body, sent: post("/txn", body)}
}

// Call returns a POST /rpc/NAME. All of them are idempotent.
func Call(sender, name, text string, args any) Request {
	q := RawCall(sender, name, encode(args))
	q.Text = text
	return q
}

// RawCall is Call with a body that may be anything. The narrative shows that body.
func RawCall(sender, name, body string) Request {
	return Request{Sender: sender, Text: name + " " + body, sent: post(rpcPath+name, body), repeatable: true}
}

const rpcPath = "/rpc/"

func encode(v any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		panic(err) // scripts pass only plain data, and JSON that has been parsed
	}
	return strings.TrimSpace(text.String())
}

// Numbered returns q as a write of a session. The narrative calls the session by its alias.
func (q Request) Numbered(session, alias string, number int) Request {
	q.sent.Header = strings.TrimSpace(fmt.Sprintf("%s\nIdempotency-Key: %s/%d", q.sent.Header, session, number))
	q.Text += fmt.Sprintf(" as %s/%d", alias, number)
	return q.Harmless()
}

// Harmless returns q, marked as a request that may be sent again if its outcome is unknown.
func (q Request) Harmless() Request {
	q.repeatable = true
	return q
}

// About returns q with another topic.
func (q Request) About(topic string) Request {
	q.Topic = topic
	return q
}
