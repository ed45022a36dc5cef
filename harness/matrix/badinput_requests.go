//go:build !nohttp

package matrix

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/feature"
)

// badRequests sends the server requests that make no sense. It expects a status in the 400s for
// each, and a server that is still alive afterwards.
func badRequests(r *rig.Run) {
	if c, ok := r.OnlyCluster(); ok {
		c.AwaitLeader() // a busy machine may have caused an election
	}
	addr := r.TheServer().Addr
	refusesRequests(r, []badRequest{
		{"GET /nowhere HTTP/1.1\r\nHost: localhost\r\n\r\n", 404},
		{"PATCH /kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n", 405},
		{"GET /kv/ HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"GET /kv/%ff%fe HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"GET /kv/" + strings.Repeat("k", 1025) + " HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"GET /kv?limit=-1 HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"GET /kv?limit=many HTTP/1.1\r\nHost: localhost\r\n\r\n", 400},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nIf-Match: seven\r\nContent-Length: 1\r\n\r\nv", 400},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: nonsense\r\nContent-Length: 1\r\n\r\nv", 400},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: nobody/1\r\nContent-Length: 1\r\n\r\nv", 410},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nIf-Match: \"1\"\r\nContent-Length: 1\r\n\r\nv", 412},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost\r\nContent-Length: 1\r\n\r\nv", 403},
		{"GET /kv HTTP/1.1\r\nHost: page.example\r\n\r\n", 403},
		{"GET /status HTTP/1.1\r\nHost: page\r\n\r\n", 403},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1048577\r\n\r\n", 413},
		{"GET /kv/k HTTP/1.1\r\nHost: localhost\r\nX: " + strings.Repeat("x", 64<<10) + "\r\n\r\n", 431},
		{"GET /kv/k HTTP/1.1\r\n\r\n", 400},
		{"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03 this is no HTTP\r\n\r\n", 400},
		{"PUT /kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: -5\r\n\r\n", 400},
	}, addr)
	reusedNumber(r, addr)
	endlessBody(r, addr)
	if feature.Transactions.In(column(r)) {
		badTransactions(r)
		badScripts(r)
	}
	checkMemory(r, r.TheServer().Process, 192<<20)
	refusesToStart(r, 1, "in use", "-serve", "-listen", addr)
}

// badRequest is the raw text of a request and the status that its answer must have.
type badRequest struct {
	text   string
	status int
}

func refusesRequests(r *rig.Run, all []badRequest, addr string) {
	for _, q := range all {
		status, err := curl.Raw(r.Ctx, addr, q.text)
		r.ExpectResult("refusal", err, err == nil && status == q.status, "%s got status %d; expected %d%s", describe.QuotedExcerpt(q.text), status, q.status, describe.ErrorSuffix(err))
	}
}

// endlessBody sends a chunked body of 256 MiB. The server must stop reading long before the end.
func endlessBody(r *rig.Run, addr string) {
	c, err := curl.Dial(r.Ctx, addr)
	r.Must(err)
	defer c.Close()
	io.WriteString(c, "PUT /kv/endless HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n")
	chunk := fmt.Sprintf("%x\r\n%s\r\n", 64<<10, strings.Repeat("e", 64<<10))
	sent := 0
	for range 4096 {
		if _, err := io.WriteString(c, chunk); err != nil {
			break
		}
		sent += 64 << 10
	}
	status := 0
	if resp, err := http.ReadResponse(bufio.NewReader(c), nil); err == nil {
		status = resp.StatusCode
		resp.Body.Close()
	}
	// The answer itself may be lost with the connection: that is how TCP works.
	r.Expect("refusal", sent < 64<<20 && (status == 413 || status == 0), "an endless body is cut off after %d MiB (status %d)", sent>>20, status)
}

// reusedNumber sends different requests under the number of a request that has been answered. Only
// the original request may be sent again.
func reusedNumber(r *rig.Run, addr string) {
	var opened struct{ Session string }
	a := r.Send(rig.OpTimeout, curl.Request{Method: "POST", Path: "/sessions"}, addr)
	r.Must(a.Err)
	r.Must(json.Unmarshal([]byte(a.Text), &opened))
	request := func(method, key, condition, value string) string {
		return fmt.Sprintf("%s /kv/%s HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: %s/1\r\n%sContent-Length: %d\r\n\r\n%s", method, key, opened.Session, condition, len(value), value)
	}
	const never = "If-Match: \"1\"\r\n" // so nothing is written
	refusesRequests(r, []badRequest{
		{request("PUT", "k", never, "v"), 412},
		{request("PUT", "k", never, "w"), 422},
		{request("PUT", "l", never, "v"), 422},
		{request("PUT", "k", "", "v"), 422},
		{request("DELETE", "k", never, ""), 422},
		{request("PUT", "k", never, "v"), 412},
	}, addr)
}
