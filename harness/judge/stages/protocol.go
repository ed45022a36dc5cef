package stages

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// probe is a request and a check of its answer. expectedIfWrong returns the right answer, or ""
// if the actual one is right. It must shorten what it quotes.
type probe struct {
	curl.Request
	expectedIfWrong func(curl.Reply) string
}

// runProbes sends one probe after another, as somebody might with curl, and stops at the
// first wrong answer. It reports whether all the answers were right.
func runProbes(r *rig.Run, checker string, probes func(*prober) []probe) (ok bool) {
	g := &prober{}
	for _, q := range probes(g) {
		if !runProbe(r, checker, g, q) {
			return false
		}
	}
	r.Expect(checker, true, describe.AsGuaranteed)
	return true
}

// runProbe asks q and reports whether the answer is right.
func runProbe(r *rig.Run, checker string, g *prober, q probe) bool {
	q.Request = g.fillIn(q.Request)
	return checkAnswer(r, checker, q, r.CurlLeader(q.Request))
}

// fillIn replaces the placeholders in q with the versions and the session that g remembers.
func (g *prober) fillIn(q curl.Request) curl.Request {
	known := strings.NewReplacer(
		"OLD", g.previousETag, "THEN", strings.Trim(g.previousETag, `"`),
		"LAST", g.lastETag, "NOW", strings.Trim(g.lastETag, `"`),
		"SESSION", g.session,
	)
	q.Header, q.Body = known.Replace(q.Header), known.Replace(q.Body)
	return q
}

// checkAnswer reports whether a is the right answer to q, and records it if it is not.
func checkAnswer(r *rig.Run, checker string, q probe, a curl.Reply) bool {
	wrong := "an answer"
	if a.Err == nil {
		wrong = q.expectedIfWrong(a)
	}
	if wrong == "" {
		return true
	}
	text := fmt.Sprintf("asked:      %s\nanswered:   %s\nexpected:   %s", q.Request, a, wrong)
	answered := time.Now()
	if a.Err != nil {
		r.Sleep(200 * time.Millisecond) // it may be about to say why, or to exit
		text += printedRow(r.TheServer().Process)
	}
	r.RecordObservation(rig.LateIfIndefinite(a, answered, history.Event{Node: checker, Code: fixture.CauseOf(a)}), false, "%s", text)
	return false
}

// prober remembers the last two versions it was given, with their quotes, and its session.
type prober struct{ previousETag, lastETag, session string }

func (g *prober) protocolProbes() []probe {
	const seats, two, cheese = "/kv/seats", "/kv/a%20b", "/kv/k%C3%A4se"
	const smile, tilde = "%F0%9F%98%80", "%EF%BD%9E" // UTF-8 and UTF-16 put these in different orders
	const plusRule, orderRule = "In a query, + is a space and %2B is a plus", "Keys are compared by their UTF-8 bytes, so ～ comes before 😀"
	large := strings.Repeat("0123456789abcdef", edgecase.LargestValue/16)
	basics := []probe{
		{curl.Request{Method: "GET", Path: seats}, func(a curl.Reply) string {
			if a.StatusCode == 404 {
				return ""
			}
			return "404 Not Found: nobody has written anything, and each run gets a new, empty DIR"
		}},
		{curl.Request{Method: "PUT", Path: seats, Body: "40"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: seats}, g.expectFirstValue("40")},
		{curl.Request{Method: "PUT", Path: seats, Body: "39", Header: "If-Match: LAST"}, g.expectWritten},
		{curl.Request{Method: "PUT", Path: seats, Body: "38", Header: "If-Match: OLD"}, g.expectConflict},
		{curl.Request{Method: "DELETE", Path: seats, Header: "If-Match: OLD"}, g.expectConflict},
		{curl.Request{Method: "PUT", Path: seats, Body: "38", Header: "If-None-Match: *"}, g.expectConflict},
		{curl.Request{Method: "GET", Path: seats}, g.expectValue("39")},
		{curl.Request{Method: "PUT", Path: two, Body: "two words", Header: "If-None-Match: *"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: "/kv?limit=1"}, g.expectPage("a b", "dHdvIHdvcmRz", true)},
		{curl.Request{Method: "GET", Path: "/kv?prefix=a&after=a"}, g.expectPage("a b", "dHdvIHdvcmRz", false)},
		{curl.Request{Method: "GET", Path: "/kv?prefix=a+b"}, because(plusRule, g.expectPage("a b", "dHdvIHdvcmRz", false))},
		{curl.Request{Method: "PUT", Path: "/kv/a%2Bb", Body: "sum"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: "/kv?prefix=a%2B"}, because(plusRule, g.expectPage("a+b", "c3Vt", false))},
		{curl.Request{Method: "DELETE", Path: two}, g.expectWritten},
		{curl.Request{Method: "DELETE", Path: two}, hasStatus(404)},
		{curl.Request{Method: "DELETE", Path: two, Header: "If-Match: OLD"}, hasStatus(412, 404)}, // RFC 9110, section 13.2.1, asks for 404
		{curl.Request{Method: "PUT", Path: two, Body: "38", Header: "If-Match: OLD"}, expectConflictWithoutKey},
		{curl.Request{Method: "PUT", Path: cheese, Body: "caf\xe9"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: cheese}, g.expectValue("caf\xe9")},
		{curl.Request{Method: "GET", Path: "/kv?prefix=k%C3%A4"}, g.expectPage("käse", "Y2Fm6Q==", false)},
		{curl.Request{Method: "PUT", Path: "/kv/" + smile, Body: "smile"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: "/kv?after=" + tilde}, because(orderRule, g.expectPage("😀", "c21pbGU=", false))},
		{curl.Request{Method: "PUT", Path: "/kv/" + tilde, Body: "tilde"}, g.expectWritten},
		{curl.Request{Method: "GET", Path: "/kv?after=z&limit=1"}, because(orderRule, g.expectPage("～", "dGlsZGU=", true))},
		{curl.Request{Method: "PUT", Path: seats}, g.expectWritten},
		{curl.Request{Method: "GET", Path: seats}, g.expectValue("")},
		{curl.Request{Method: "PUT", Path: "/kv/large", Body: large}, g.expectWritten},
		{curl.Request{Method: "GET", Path: "/kv/large"}, g.expectValue(large)},
		{curl.Request{Method: "GET", Path: "/kv?prefix=large"}, g.expectListed("large", large)},
	}
	return append(basics, g.edgeCaseProbes()...)
}

// hasStatus accepts any of the statuses in want. The first is the one in the protocol.
func hasStatus(want ...int) func(curl.Reply) string {
	return func(a curl.Reply) string {
		if slices.Contains(want, a.StatusCode) {
			return ""
		}
		return fmt.Sprint(want[0], " ", http.StatusText(want[0]))
	}
}

// because adds a reason to the answer that expect wants.
func because(reason string, expect func(curl.Reply) string) func(curl.Reply) string {
	return func(a curl.Reply) string {
		if right := expect(a); right != "" {
			return right + ". " + reason
		}
		return ""
	}
}

var etag = regexp.MustCompile(`^"[1-9][0-9]{0,19}"$`)

// expectWritten expects a successful write with a higher version than the last.
func (g *prober) expectWritten(a curl.Reply) string {
	const asked = "204 No Content, and the version in quotes, such as ETag: "
	tag := a.Header.Get("ETag")
	before, _ := strconv.Atoi(strings.Trim(g.lastETag, `"`))
	now, _ := strconv.Atoi(strings.Trim(tag, `"`))
	switch {
	case hasStatus(204, 200, 201)(a) != "" || !etag.MatchString(tag):
		return fmt.Sprintf(`%s"%d"`, asked, before+1)
	case now <= before:
		return fmt.Sprintf(`%s"%d", because the previous change had version %d. There is one counter for the whole store`, asked, before+1, before)
	}
	g.previousETag, g.lastETag = g.lastETag, tag
	return ""
}

// expectValue expects value, at the last version.
func (g *prober) expectValue(value string) func(curl.Reply) string {
	return func(a curl.Reply) string {
		if a.StatusCode == 200 && a.Text == value && a.Header.Get("ETag") == g.lastETag {
			return ""
		}
		text := fmt.Sprintf("200 OK, ETag: %s, as in the answer to the PUT, and the body %s", g.lastETag, describe.QuotedExcerpt(value))
		if len(a.Text) != len(value) {
			text += fmt.Sprintf("; that is %d bytes, not %d", len(value), len(a.Text))
		}
		return text
	}
}

// expectFirstValue is expectValue for the first body that a store was sent. If only that body is wrong, the answer
// names the header that the curl command does not show.
func (g *prober) expectFirstValue(value string) func(curl.Reply) string {
	const formRule = "Like curl -d, the PUT had Content-Type: application/x-www-form-urlencoded; the value is its raw body all the same"
	return func(a curl.Reply) string {
		expect := g.expectValue(value)
		if a.StatusCode == 200 && a.Header.Get("ETag") == g.lastETag {
			expect = because(formRule, expect)
		}
		return expect(a)
	}
}

// expectConflict expects a refusal because the condition does not hold.
func (g *prober) expectConflict(a curl.Reply) string {
	v := strings.Trim(g.lastETag, `"`)
	if a.StatusCode == 412 && (a.Header.Get("ETag") == g.lastETag || strings.Contains(a.Text, `"version":`+v)) {
		return ""
	}
	return fmt.Sprintf("412 Precondition Failed, ETag: %s, which is the key's current version; and nothing may change", g.lastETag)
}

// expectConflictWithoutKey expects a refusal because the key in the condition is absent.
func expectConflictWithoutKey(a curl.Reply) string {
	if a.StatusCode == 412 && a.Header.Get("ETag") == "" {
		return ""
	}
	return "412 Precondition Failed, without an ETag: the key is absent, so it has no version"
}

// expectPage expects a page with one item.
func (g *prober) expectPage(key, value string, more bool) func(curl.Reply) string {
	return func(a curl.Reply) string {
		want := fmt.Sprintf(`{"items":[{"key":"%s","value":"%s","version":%s}],"more":%v}`, key, value, strings.Trim(g.lastETag, `"`), more)
		var got, right any
		if json.Unmarshal([]byte(a.Text), &got) == nil && json.Unmarshal([]byte(want), &right) == nil && reflect.DeepEqual(got, right) {
			return ""
		}
		return "200 OK, and the body " + want + ", where the value is in base64"
	}
}

// withProbesFirst makes a test begin with probes and end there if an answer is wrong.
func withProbesFirst(checker string, t Test, probes func(*prober) []probe) Test {
	t.Checkers = workload.With([]check.Checker{check.Witness(checker)}, t.Checkers...)
	return t.onlyIf(func(r *rig.Run) bool { return runProbes(r, checker, probes) })
}

// sessionProbes asks what happens to a request that arrives twice, or too late.
func (g *prober) sessionProbes() []probe {
	const seats = "/kv/seats"
	refused := curl.Request{Method: "PUT", Path: seats, Body: "38", Header: "Idempotency-Key: SESSION/3\nIf-None-Match: *"}
	return []probe{
		g.openSession(),
		{curl.Request{Method: "PUT", Path: seats, Body: "40", Header: "Idempotency-Key: SESSION/1"}, g.expectWritten},
		{curl.Request{Method: "PUT", Path: seats, Body: "39", Header: "Idempotency-Key: SESSION/2"}, g.expectWritten},
		{curl.Request{Method: "PUT", Path: seats, Body: "39", Header: "Idempotency-Key: SESSION/2"}, g.expectSameAnswer},
		{curl.Request{Method: "PUT", Path: seats, Body: "40", Header: "Idempotency-Key: SESSION/1"}, hasStatus(409)},
		{curl.Request{Method: "PUT", Path: seats, Body: "41", Header: "Idempotency-Key: nobody/1"}, hasStatus(410)},
		{curl.Request{Method: "GET", Path: seats}, g.expectValue("39")},
		{refused, g.expectConflict},
		{curl.Request{Method: "DELETE", Path: seats}, g.expectWritten},
		{refused, because(sameRefusal, hasStatus(412))},
		{curl.Request{Method: "PUT", Path: seats, Body: "37"}, g.expectWritten},
		{curl.Request{Method: "DELETE", Path: seats, Header: "Idempotency-Key: SESSION/4"}, g.expectWritten},
		{curl.Request{Method: "DELETE", Path: seats, Header: "Idempotency-Key: SESSION/4"}, g.expectSameAnswer},
	}
}

// runOverlappingRetries sends two copies of a numbered write at the same moment, and reports whether both got one answer.
// Only chance decides whether they meet inside the store, so it tries several writes. They must leave the key seats behind.
func (g *prober) runOverlappingRetries(r *rig.Run, checker string, write curl.Request, expectFirst, expectSame func(curl.Reply) string) bool {
	const (
		rounds = 10
		sent   = "Two copies of this request were sent at the same moment"
		advice = ". Nothing may come between checking Seq and saving the answer: hold the lock throughout, and put no await between them"
	)
	if !runProbe(r, checker, g, g.openSession()) || !runProbe(r, checker, g, probe{write, expectFirst}) {
		return false
	}
	overlapped := false
	for seq := 1; seq <= rounds; seq++ {
		write.Header = fmt.Sprintf("Idempotency-Key: %s/%d", g.session, seq)
		var answers [2]curl.Reply
		overlapped = sendPair(r, func(i int) { answers[i] = r.CurlLeader(write) }) || overlapped
		for i, expect := range []func(curl.Reply) string{expectFirst, expectSame} {
			if answers[i].HasStatus(500) { // a right answer while the other copy is under way
				r.HoldsWithin(rig.OpTimeout, func() bool {
					answers[i] = r.CurlLeader(write)
					return !answers[i].HasStatus(500)
				})
			}
			reason := sent
			if i == 1 && answers[i].OK() { // if this answer is wrong, the write was applied twice
				reason += advice
			}
			if !checkAnswer(r, checker, probe{write, because(reason, expect)}, answers[i]) {
				return false
			}
		}
	}
	if !overlapped {
		recordMissedMoment(r, "two copies of a write are in flight at once")
	}
	return runProbe(r, checker, g, probe{curl.Request{Method: "DELETE", Path: "/kv/seats"}, g.expectWritten})
}

// sendPair calls send with 0 and with 1, side by side, and reports whether the two calls have overlapped.
func sendPair(r *rig.Run, send func(i int)) (overlapped bool) {
	var began, ended [2]time.Time
	testbed.AtOnce(2, func(i int) {
		began[i] = time.Now()
		send(i)
		ended[i] = time.Now()
	})
	r.ExitIfAborted()
	return began[0].Before(ended[1]) && began[1].Before(ended[0])
}

const sameRefusal = "A retry gets the first answer, even if its condition now holds"

func (g *prober) openSession() probe {
	return probe{curl.Request{Method: "POST", Path: "/sessions"}, g.expectSession}
}

// expectSession expects a new session.
func (g *prober) expectSession(a curl.Reply) string {
	var got struct{ Session string }
	if hasStatus(201, 200)(a) != "" || json.Unmarshal([]byte(a.Text), &got) != nil || got.Session == "" {
		return `201 Created, and the body {"session":"NAME"}`
	}
	g.session = got.Session
	return ""
}

// expectSameAnswer expects the same answer that the last write got.
func (g *prober) expectSameAnswer(a curl.Reply) string {
	if hasStatus(204, 200, 201)(a) == "" && a.Header.Get("ETag") == g.lastETag {
		return ""
	}
	return fmt.Sprintf("204 No Content, ETag: %s: the answer that this request got the first time", g.lastETag)
}

// txnProbes sends transactions that must commit and some that must not, and then some with odd keys.
func (g *prober) txnProbes() []probe {
	const (
		wasDeleted = "alice has been deleted, and an absent key counts as version 0"
		isDeleted  = "bob is at another version. A condition also counts if its key is to be deleted"
		isOnlyRead = "bob is at another version. A condition also counts if its key is not written"
		bothHold   = "Both conditions hold: each key is compared with its own version"
	)
	basics := []probe{
		{curl.Request{Method: "PUT", Path: "/kv/alice", Body: "100"}, g.expectWritten},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"alice":NOW,"bob":0},"put":{"bob":"90","dave":"10"},"delete":["nobody","alice"]}`}, g.expectCommitted},
		{curl.Request{Method: "GET", Path: "/kv/alice"}, hasStatus(404)},
		{curl.Request{Method: "GET", Path: "/kv/bob"}, g.expectValue("90")},
		{curl.Request{Method: "GET", Path: "/kv/dave"}, g.expectValue("10")},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"bob":0},"put":{"bob":"1","carol":"2"}}`}, hasStatus(412)},
		{curl.Request{Method: "GET", Path: "/kv/carol"}, hasStatus(404)},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"alice":THEN},"put":{"alice":"1"}}`}, because(wasDeleted, hasStatus(412))},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"bob":THEN},"delete":["bob"]}`}, because(isDeleted, hasStatus(412))},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"bob":THEN},"put":{"carol":"2"}}`}, because(isOnlyRead, hasStatus(412))},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"alice":0,"bob":NOW},"put":{"alice":"1"}}`}, g.expectCommitted},
		{curl.Request{Method: "POST", Path: "/txn", Body: `{"if":{"alice":NOW,"bob":THEN},"put":{"alice":"11","bob":"80"}}`}, because(bothHold, g.expectCommitted)},
	}
	return append(basics, g.edgeCaseTxnProbes()...)
}

// txnRetryProbes repeats a transaction that has committed, and one that was refused.
func (g *prober) txnRetryProbes() []probe {
	const create = `{"if":{"erin":0},"put":{"erin":"5"}}`
	committed := curl.Request{Method: "POST", Path: "/txn", Body: create, Header: "Idempotency-Key: SESSION/1"}
	refused := curl.Request{Method: "POST", Path: "/txn", Body: create, Header: "Idempotency-Key: SESSION/2"}
	return []probe{
		g.openSession(),
		{committed, g.expectCommitted},
		{committed, g.expectSameCommit},
		{refused, hasStatus(412)},
		{curl.Request{Method: "DELETE", Path: "/kv/erin"}, g.expectWritten},
		{refused, because(sameRefusal, hasStatus(412))},
	}
}

// expectSameCommit expects the same answer that the last transaction got.
func (g *prober) expectSameCommit(a curl.Reply) string {
	version := strings.Trim(g.lastETag, `"`)
	var got struct{ Version uint64 }
	if a.StatusCode == 200 && json.Unmarshal([]byte(a.Text), &got) == nil && fmt.Sprint(got.Version) == version {
		return ""
	}
	return fmt.Sprintf(`200 OK, and the body {"version":%s}: the answer that this request got the first time`, version)
}

// expectCommitted expects a transaction to commit with a higher version.
func (g *prober) expectCommitted(a curl.Reply) string {
	before, _ := strconv.ParseUint(strings.Trim(g.lastETag, `"`), 10, 64)
	var got struct{ Version uint64 }
	if a.StatusCode != 200 || json.Unmarshal([]byte(a.Text), &got) != nil || got.Version <= before {
		return fmt.Sprintf(`200 OK, and the body {"version":%d}`, before+1)
	}
	g.previousETag, g.lastETag = g.lastETag, fmt.Sprintf(`"%d"`, got.Version)
	return ""
}
