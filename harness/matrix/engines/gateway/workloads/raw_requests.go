package workloads

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/rig/feature"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/twophase"
)

// byHand is a request that our clients never send, and the answer that it must get. The method LOG
// is not HTTP: the body goes into the last group's log, as an older leader would have put it there.
type byHand struct {
	request, body string // the request is METHOD PATH [IDENTITY]; after "a: ", it goes to the first group
	want          string // the status; then the problem's code, or the value that is read
}

// readsByHand go to the leader of any step.
var readsByHand = []byHand{
	{"GET /kv/ÿÿ?read=session&seen=1@1.n1", "", "404 not-found"},
	{"GET /kv/ÿÿ?read=session&seen=999999@999.n1", "", "503 not-yet"},
	{"GET /kv/ÿÿ?read=session&seen=999999@0.n1", "", "409 history-changed"},
	{"GET /kv/ÿÿ?read=stale&read=leader", "", "400 invalid"},
	{"GET /kv/ÿÿ?read=stale&seen=1@1.n1", "", "400 invalid"},
	{"GET /kv/ÿÿ?read=session&seen=much", "", "400 invalid"},
	{"GET /kv/ÿÿ?read=tomorrow", "", "400 invalid"},
	{"GET /kv/ÿÿ?read=stale;x", "", "400 invalid"},
}

// numberedByHand returns writes that get every answer that a session can give. The session is new.
func numberedByHand(id session.ID) []byHand {
	as := func(id session.ID, number uint64) string {
		return "/kv/ÿn " + session.Identity{Session: id, Number: number}.String()
	}
	return []byHand{
		{"PUT " + as(id, 2), "v", "204"},
		{"PUT /kv/ÿn", "w", "204"},
		{"PUT " + as(id, 2), "v", "204"},
		{"PUT " + as(id, 2), "x", "422 " + string(server.CodeReused)},
		{"DELETE " + as(id, 2), "", "422 " + string(server.CodeReused)},
		{"PUT " + as(id, 1), "x", "409 " + string(server.CodeSuperseded)},
		{"PUT " + as(id+"0", 1), "x", "410 " + string(server.CodeForgotten)},
		{"GET /kv/ÿn", "", "200 w"},
		{"DELETE " + as(id, 3), "", "204"},
		{"DELETE " + as(id, 3), "", "204"},
		{"DELETE " + as(id, 4), "", "404 not-found"},
	}
}

// olderByHand returns the entries of older logs, and the requests that meet them, for the last
// group. It goes on with the session of numberedByHand.
func olderByHand(id session.ID) []byHand {
	as := func(number uint64) string { return session.Identity{Session: id, Number: number}.String() }
	return []byHand{
		// Only a log may have the older words.
		{"POST /part", `{"id": "O", "do": "cancel"}`, "400 invalid"},
		{"POST /part", `{"id": "O", "do": "prepare", "home": "a", "txn": {}}`, "400 invalid"},

		// Of a decide and a cancel, the first wins. A copy of it changes nothing.
		{"LOG /part", `{"id": "O1", "do": "decide", "txn": {"put": {"ÿ": "decided"}}}`, "done"},
		{"GET /kv/ÿ", "", "200 decided"},
		{"PUT /kv/ÿ", "later", "204"},
		{"LOG /part", `{"id": "O1", "do": "decide", "txn": {"put": {"ÿ": "decided"}}}`, "done"},
		{"POST /part", `{"id": "O1", "do": "commit", "txn": {"put": {"ÿ": "decided"}}}`, "200"},
		{"LOG /part", `{"id": "O1", "do": "cancel"}`, "conflict"},
		{"POST /part", `{"id": "O1", "do": "abort"}`, "412 conflict"},
		{"LOG /part", `{"id": "O1", "do": "forget"}`, "done"},
		{"LOG /part", `{"id": "O2", "do": "cancel"}`, "done"},
		{"POST /part", `{"id": "O2", "do": "commit", "txn": {"put": {"ÿ": "cancelled"}}}`, "412 conflict"},
		{"LOG /part", `{"id": "O2", "do": "commit", "txn": {"put": {"ÿ": "cancelled"}}}`, "conflict"},
		{"GET /kv/ÿ", "", "200 later"},

		// A promise holds its key, and no cancel ends it.
		{"LOG /part", `{"id": "O3", "do": "promise", "home": "a", "txn": {"put": {"ÿ": "kept"}}}`, "done"},
		{"LOG /part", `{"id": "O4", "do": "decide", "txn": {"delete": ["ÿ"]}}`, "put off"},
		{"LOG /part", `{"id": "O3", "do": "cancel"}`, "conflict"},
		{"LOG /part", `{"id": "O3", "do": "keep"}`, "done"},
		{"GET /kv/ÿ", "", "200 kept"},

		// A request is logged before an upgrade, and its retry comes after it.
		{"LOG /txn " + as(5), `{"put": {"ÿ": "once"}}`, "done"},
		{"PUT /kv/ÿ", "later", "204"},
		{"POST /txn " + as(5), `{"put": {"ÿ": "once"}}`, "200"},
		{"GET /kv/ÿ", "", "200 later"},
	}
}

// txnsByHand go to the last group, which has every key from "ÿ" on.
var txnsByHand = []byHand{
	{"POST /txn", "\ufeff" + `{"put": {"ÿ": { "base64" : "dg==" }}}`, "200"},
	{"GET /kv/ÿ", "", "200 v"},
	{"POST /txn", `{"if": {"ÿ": 0}, "delete": ["ÿ"]}`, "412 conflict"},
	{"POST /txn", `{"at": 1, "ranges": [{"prefix": "ÿ", "count": 1}], "delete": ["ÿ"]}`, "412 conflict"},
	{"POST /txn", `{"at": 999999, "ranges": [{"prefix": "ÿ", "count": 1}], "delete": ["ÿ"]}`, "410 moment-gone"},
	{"POST /txn", `{"ranges": [{"prefix": "ÿ", "count": 1}]}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": 1}}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": {"base64": "dg==", "more": ""}}}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": "w"}, "delete": ["ÿ"]}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": "w" "ÿÿ": "w"}}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ" "w"}}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": "w"}`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": "w`, "400 invalid"},
	{"POST /txn", `{"put": {"ÿ": "\w"}}`, "400 invalid"},
	{"POST /txn", `{"put": {"": "w"}}`, "400 invalid"},
	{"POST /txn", `{"if": {"": 1}}`, "400 invalid"},
	{"POST /txn", `{"if": {"ÿ": -1}}`, "400 invalid"},
	{"POST /txn", `{"if": {"ÿ": 1e999}}`, "400 invalid"},
	{"POST /txn", `{"if": ["ÿ"]}`, "400 invalid"},
	{"POST /txn", `{"delete": "ÿ"}`, "400 invalid"},
	{"POST /txn", `{"delete": [1]}`, "400 invalid"},
	{"POST /txn", `{"at": 1, "ranges": [{"count": "1"}]}`, "400 invalid"},
	{"GET /kv/ÿ?at=now&at=now", "", "400 invalid"},
	{"GET /kv/ÿ?at=0", "", "400 invalid"},
	{"GET /kv/ÿ?at=999999", "", "410 moment-gone"},
	{"POST /part", `{"id": "T", "do": "sleep"}`, "400 invalid"},
	{"POST /part", `{"id": "", "do": "commit"}`, "400 invalid"},
	{"POST /part", `{"id": "T", "do": "abort", "txn": {}}`, "400 invalid"},
	{"POST /part", `{"id": "T", "do": "prepare", "primary": "nowhere", "txn": {}}`, "400 invalid"},
	{"POST /txn", "\xff\xfe{", "400 invalid"},
	{"POST /part", "\xff\xfe{", "400 invalid"},
	{"POST /move", "\xff\xfe{", "400 invalid"},
	{"POST /move", `{"move": 1`, "400 invalid"},
	{"POST /move", `{"move": 1, "do": "sleep"}`, "400 invalid"},
	{"POST /move", `{"move": 1, "do": "plan", "group": "a", "from": "p"}`, "400 invalid"},
	{"POST /rejoin", `{"group": 1}`, "400 invalid"},
	{"POST /rejoin", `{"group": "nobody"}`, "400 invalid"},
	{"GET /kv/ÿ", "", "200 v"},

	// Of a commit and an abort, the first wins. A copy of it changes nothing.
	{"POST /part", `{"id": "T1", "do": "commit", "txn": {"put": {"ÿ": "first"}}}`, "200"},
	{"PUT /kv/ÿ", "second", "204"},
	{"POST /part", `{"id": "T1", "do": "commit", "txn": {"put": {"ÿ": "first"}}}`, "200"},
	{"POST /part", `{"id": "T1", "do": "abort"}`, "412 conflict"},
	{"POST /part", `{"id": "T2", "do": "abort"}`, "200"},
	{"POST /part", `{"id": "T2", "do": "commit", "txn": {"put": {"ÿ": "third"}}}`, "412 conflict"},
	{"POST /part", `{"id": "T2", "do": "commit"}`, "412 conflict"},
	{"GET /kv/ÿ", "", "200 second"},

	// Nor does a copy that comes after forget, or after a no. Other contents are refused.
	{"POST /part", `{"id": "T1", "do": "forget"}`, "200"},
	{"POST /part", `{"id": "T1", "do": "commit", "txn": {"put": {"ÿ": "first"}}}`, "200"},
	{"POST /part", `{"id": "T1", "do": "commit", "txn": {"put": {"ÿ": "other"}}}`, "412 conflict"},
	{"POST /part", `{"id": "T5", "do": "commit", "txn": {"if": {"ÿ": 0}, "put": {"ÿ": "late"}}}`, "412 conflict"},
	{"GET /kv/ÿ", "", "200 second"},
	{"DELETE /kv/ÿ", "", "204"},
	{"POST /part", `{"id": "T5", "do": "commit", "txn": {"if": {"ÿ": 0}, "put": {"ÿ": "late"}}}`, "412 conflict"},
	{"PUT /kv/ÿ", "second", "204"},
}

// groupsByHand go to the last of several groups. The key "0" is in the first group.
var groupsByHand = []byHand{
	{"GET /kv/0", "", "307 other-group"},
	{"PUT /kv/0", "v", "307 other-group"},
	{"GET /kv?prefix=0", "", "421 other-group"},
	{"GET /kv?prefix=0&limit=1", "", "421 other-group"},
	{"GET /layout/aside?skip=some", "", "400 invalid"},
	{"POST /layout", "", "405 " + string(server.CodeMethod)},
	{"GET /kv/0?at=5", "", "400 invalid"},
	{"POST /txn", `{"delete": ["0"]}`, "421 other-group"},
	{"POST /txn", `{"if": {"0": 0}, "delete": ["ÿ"]}`, "400 invalid"},
	{"POST /txn", `{"put": {"0": "v", "ÿ": "v"}}`, "400 invalid"},
	{"POST /part", `{"id": "T2", "do": "prepare", "primary": "a", "txn": {"delete": ["ÿ"]}}`, "412 conflict"},
	{"POST /part", `{"id": "T3", "do": "prepare", "primary": "a", "txn": {"put": {"ÿ": ""}}}`, "200"},
	{"POST /part", `{"id": "T3", "do": "prepare", "primary": "a", "txn": {"put": {"ÿ": ""}}}`, "200"},
	{"a: POST /part", `{"id": "T3", "do": "commit", "txn": {}}`, "200"},
	{"POST /part", `{"id": "T3", "do": "commit"}`, "200"},
	{"GET /kv/ÿ", "", "200"},
	{"POST /part", `{"id": "T4", "do": "prepare", "primary": "a", "txn": {"delete": ["ÿ"]}}`, "200"},
	{"GET /kv/ÿ", "", "200"}, // the primary has not committed, so the server aborts it

	// A whole transaction comes again, late.
	{"PUT /kv/ÿ", "later", "204"},
	{"POST /part", `{"id": "T3", "do": "prepare", "primary": "a", "txn": {"put": {"ÿ": ""}}}`, "200"},
	{"POST /part", `{"id": "T3", "do": "commit"}`, "200"},
	{"POST /part", `{"id": "T3", "do": "prepare", "primary": "a", "txn": {"put": {"ÿ": "other"}}}`, "412 conflict"},
	{"GET /kv/ÿ", "", "200 later"},

	// A participant does not commit what the primary has aborted.
	{"POST /part", `{"id": "T6", "do": "prepare", "primary": "a", "txn": {"put": {"ÿ": "half"}}}`, "200"},
	{"a: POST /part", `{"id": "T6", "do": "abort"}`, "200"},
	{"POST /part", `{"id": "T6", "do": "commit"}`, "412 conflict"},
	{"GET /kv/ÿ", "", "200 later"},

	// A hold keeps a writer waiting, but not for long. Then its reader must be told.
	{"POST /part", `{"id": "R1", "do": "hold", "txn": {"if": {"ÿ": 0}}}`, "200"},
	{"POST /part", `{"id": "R1", "do": "release"}`, "200"},
	{"POST /part", `{"id": "R1", "do": "hold", "txn": {"if": {"ÿ": 0}}}`, "200"},
	{"POST /part", `{"id": "R1", "do": "release"}`, "200"},
	{"POST /part", `{"id": "R2", "do": "hold", "txn": {"ranges": [{"prefix": "ÿ", "count": 0}]}}`, "200"},
	{"PUT /kv/ÿ", "later", "204"},
	{"POST /part", `{"id": "R2", "do": "release"}`, "412 conflict"},
}

// askByHand sends requests as a person does with curl, and records under the checker "answers"
// whether each got the answer that it must.
func askByHand(w *gateway.Deployment, c Config) {
	leader := lastLeader(w)
	opened, _ := byHand{request: "POST /sessions"}.send(w, leader)
	var answer struct{ Session string }
	_ = json.Unmarshal([]byte(strings.TrimPrefix(opened, "201 ")), &answer) // without a session, the answers are wrong
	all := chooseByHand(w, c, session.ID(answer.Session))
	for _, q := range all {
		to := leader
		if request, toFirst := strings.CutPrefix(q.request, "a: "); toFirst {
			q.request, to = request, leaderOf(w, w.Groups[0].At, "0")
		}

		began := time.Now()
		got, _ := q.send(w, to)
		if took := time.Since(began); got == "204" && took > time.Second {
			got += fmt.Sprint(" after ", took)
		}
		if got != q.want {
			w.Expect("answers", false, "%s %s got %q; expected %q", q.request, q.body, got, q.want)
			return
		}
	}
	w.Expect("answers", true, "%d raw requests got the right answers", len(all))
}

// chooseByHand returns the requests for a run, which has opened the session id.
func chooseByHand(w *gateway.Deployment, c Config, id session.ID) []byHand {
	all := numberedByHand(id)
	if !c.triesFixedCases() {
		return all
	}

	all = append(all, readsByHand...)
	if feature.Transactions.In(c.Column) {
		all = slices.Concat(all, txnsByHand, olderByHand(id))
	}
	if len(w.Groups) > 1 {
		all = append(all, groupsByHand...)
	}
	return all
}

// lastLeader returns the URL of the last group's leader.
func lastLeader(w *gateway.Deployment) string { return leaderOf(w, w.Groups[len(w.Groups)-1].At, "ÿ") }

// leaderOf returns the URL of the leader among the nodes at, URL[,URL...], whose group has key.
func leaderOf(w *gateway.Deployment, at, key string) string {
	first, _, _ := strings.Cut(at, ",")
	if _, elsewhere := (byHand{request: "GET /kv/" + key}).send(w, first); elsewhere != nil {
		return "http://" + elsewhere.Host
	}
	return first
}

// send returns the answer in the form of q.want, and where it redirects to, or nil.
func (q byHand) send(w *gateway.Deployment, at string) (got string, elsewhere *url.URL) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	method, path, _ := strings.Cut(q.request, " ")
	path, identity, numbered := strings.Cut(path, " ")
	if method == "LOG" {
		return logAsJSON(w, path, identity, q.body), nil
	}
	r, err := http.NewRequestWithContext(ctx, method, at+path, strings.NewReader(q.body))
	if err != nil {
		return err.Error(), nil
	}
	if numbered {
		r.Header.Set("Idempotency-Key", identity)
	}
	answer, err := w.HTTP().RoundTrip(r)
	if err != nil {
		return err.Error(), nil
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return err.Error(), nil
	}

	var problem struct{ Code string }
	_ = json.Unmarshal(body, &problem) // a success has no code
	if method != http.MethodGet && path != "/sessions" {
		body = nil
	}
	elsewhere, _ = answer.Location()
	return strings.TrimSpace(fmt.Sprint(answer.StatusCode, " ", cmp.Or(problem.Code, string(body)))), elsewhere
}

// logAsJSON has the last group log the body of a request for path, and returns the answer in a word.
func logAsJSON(w *gateway.Deployment, path, identity, body string) string {
	q := machine.Request{Change: []byte(body)}
	q.Identity, _ = session.ParseIdentity(identity) // without one, the request is not numbered
	if path == "/part" {
		q.Change = twophase.OldRecord(q.Change)
	}

	r, err := w.Log(w.Groups[len(w.Groups)-1].Name, q)
	switch {
	case err != nil:
		return err.Error()
	case twophase.WasDeferred(r):
		return "put off"
	case r.Status == kv.Conflict:
		return "conflict"
	}
	return "done"
}
