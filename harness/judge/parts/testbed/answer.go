package testbed

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
)

// Answer is what a node has said.
type Answer struct {
	// Status is the HTTP status or, if a call got 200, the Status in its body. 0 means that there is no answer.
	Status  int
	Version int             // from the ETag, or from a transaction's body
	Body    string          // for a get, the value
	Items   []Item          // for a list
	Value   json.RawMessage // for a call, the Value in its body
	Session string          // for OpenSession

	Line *Line // its line in the narrative; nil if it has none

	text    string // what the narrative calls it
	garbled bool   // the node has answered, but not in a form that the protocol has
}

// Item is a key in a list.
type Item struct {
	Key     string
	Value   []byte
	Version int
}

// OK reports whether the node has done what it was asked.
func (a Answer) OK() bool { return a.Status >= 200 && a.Status < 300 }

// IsDefinite reports whether a settles its request, so that there is no point in asking again.
func (a Answer) IsDefinite() bool { return a.garbled || a.Status >= 200 && a.Status < 500 }

// String describes a in a few words.
func (a Answer) String() string { return a.text }

// WithoutVersion returns a success whose version means nothing, and so is left out of the narrative.
func (a Answer) WithoutVersion() Answer {
	a.Version, a.text = 0, fmt.Sprint(a.Status)
	return a
}

func noAnswer(err error) Answer {
	return Answer{text: "no answer (" + describe.Excerpt(err.Error()) + ")"}
}

// readAnswer interprets the response to q.
func readAnswer(q Request, resp curl.Reply) Answer {
	a := Answer{Status: resp.StatusCode, Body: resp.Text, text: fmt.Sprint(resp.StatusCode)}
	a.Version, _ = strconv.Atoi(strings.Trim(resp.Header.Get("ETag"), `"`)) // 0 if there is none
	var err error
	switch {
	case !a.OK() && strings.HasPrefix(q.sent.Path, rpcPath):
		a.text = "HTTP " + a.text
	case !a.OK():
	case strings.HasPrefix(q.sent.Path, rpcPath):
		err = a.readResult()
	case strings.HasPrefix(q.sent.Path, "/kv?"):
		err = a.readList()
	case q.sent.Method == http.MethodPost:
		err = a.readObject()
	case q.sent.Method == http.MethodGet:
		a.text = Shown(a.Body)
	}
	if err != nil {
		return Answer{garbled: true, text: fmt.Sprintf("HTTP %d with the body %s, which %v", resp.StatusCode, Shown(a.Body), err)}
	}
	if a.OK() && a.Version > 0 {
		a.text += fmt.Sprint(", version ", a.Version)
	}
	return a
}

// readResult reads the body of an answer to a call.
func (a *Answer) readResult() error {
	var result struct {
		Status int
		Value  json.RawMessage
	}
	if json.Unmarshal([]byte(a.Body), &result) != nil || result.Status == 0 {
		return errors.New(`is not of the form {"Status":200}`)
	}
	a.Status, a.Value, a.text = result.Status, result.Value, fmt.Sprint(result.Status)
	return nil
}

func (a *Answer) readList() error {
	var page struct{ Items []Item }
	if json.Unmarshal([]byte(a.Body), &page) != nil {
		return errors.New("is not a list")
	}
	a.Items, a.text = page.Items, DescribeItems(page.Items)
	return nil
}

// readObject reads the body of an answer to a transaction, or to OpenSession.
func (a *Answer) readObject() error {
	var object struct {
		Version int
		Session string
	}
	if json.Unmarshal([]byte(a.Body), &object) != nil {
		return errors.New("is not a JSON object")
	}
	a.Version, a.Session = object.Version, object.Session
	return nil
}

// DescribeItems returns a list as a narrative shows it.
func DescribeItems(items []Item) string {
	const most = 4
	var parts []string
	for _, item := range items[:min(len(items), most)] {
		parts = append(parts, fmt.Sprintf("%s = %s at version %d", describe.Excerpt(item.Key), Shown(string(item.Value)), item.Version))
	}
	if len(items) > most {
		parts = append(parts, fmt.Sprint("and ", len(items)-most, " more"))
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// Shown returns a value as a narrative shows it: in quotes, so that it is not taken for a status, and cut short.
func Shown(value string) string { return describe.ValueExcerpt(value) }
