// These tests start the finished store in each language and send it the same requests.
// They take a few seconds and need Python and Node.js, so make languages runs them.
package scratch_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

// request is sent byte for byte: an HTTP client would correct or reject many of them.
type request struct{ line, headers, body string }

// refused holds the requests that must get 400, by a word of the explanation.
// They find the key k at version 1.
var refused = map[string][]request{
	"If-Match": {
		{"PUT /kv/k", `If-None-Match: "*"`, "new"},
		{"PUT /kv/k", `if-none-match: "1"`, "new"},
		{"PUT /kv/k", `If-None-Match:`, "new"},
		{"PUT /kv/k", `If-Match:`, "new"},
		{"PUT /kv/k", `If-Match: *`, "new"},
		{"PUT /kv/k", `If-Match: "0"`, "new"},
		{"PUT /kv/k", `If-Match: "01"`, "new"},
		{"PUT /kv/k", `If-Match: W/"1"`, "new"},
		{"PUT /kv/k", `If-Match: "1", "2"`, "new"},
		{"PUT /kv/k", `If-Version: 1`, "new"},
		{"PUT /kv/k", `If: (["2"])`, "new"},
		{"DELETE /kv/k", `If-None-Match: "1"`, ""},
		{"DELETE /kv/k", `If-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT`, ""},
	},
	"one condition": {
		{"PUT /kv/k", "If-Match: \"1\"\nIf-None-Match: *", "new"},
		{"GET /kv/k", `If-Match: "2"`, ""},
		{"GET /kv/k", `If-None-Match: "1"`, ""},
		{"GET /kv", `If-Match: "2"`, ""},
		{"POST /sessions", `If-None-Match: *`, ""},
	},
	"in its body": {
		{"POST /txn", `If-Match: "2"`, `{"delete":["k"]}`},
		{"POST /txn", `If-Range: "2"`, `{"delete":["k"]}`},
	},
	"Idempotency-Key": {
		{"PUT /kv/k", "Idempotency-Key:", "new"},
		{"PUT /kv/k", "Idempotency-Key: a/1\nIdempotency-Key: a/2", "new"},
		{"POST /sessions", "Idempotency-Key: a/1", ""},
	},
	"Content-Range": {{"PUT /kv/k", "Content-Range: bytes 0-0/3", "n"}},
	"no body":       {{"DELETE /kv/k", "", `{"if":{"k":2}}`}},
	"only a list":   {{"PUT /kv/k?version=2", "", "new"}},
	"at most once":  {{"GET /kv?prefx=a", "", ""}, {"GET /kv?prefix=a&prefix=k", "", ""}},
	"limit=":        {{"GET /kv?limit=ten", "", ""}, {"GET /kv?limit=-1", "", ""}},
	"percent":       {{"GET /kv?prefix=%zz", "", ""}},
	"UTF-8": {
		{"PUT /kv/caf%E9", "", "new"},
		{"PUT /kv/%ED%A0%80", "", "new"},
		{"GET /kv?prefix=%E9", "", ""},
		{"GET /kv?after=%E9", "", ""},
		txn("{\"put\":{\"caf\xe9\":\"1\"}}"),
		txn("{\"put\":{\"k\":\"caf\xe9\"}}"),
		txn("{\"put\":{\"k\":\"\xed\xa0\x80\"}}"),
		txn(`{"put":{"\ud800":"1"}}`),
		txn(`{"put":{"k":"\uDE00\uD83D"}}`),
		txn(`{"put":{"k":"\\\ud83d"}}`),
		txn(`{"if":{"\ud800":0},"delete":["k"]}`),
		txn(`{"delete":["k","\udc00"]}`),
	},
	"if, put and delete": {txn(`{"iff":{"k":2},"delete":["k"]}`), txn(`{"if":{"k":2},"If":{"k":1},"delete":["k"]}`)},
	"twice": {
		txn(`{"if":{"k":2},"if":{},"delete":["k"]}`),
		txn(`{"if":{"k":2,"\u006b":1},"delete":["k"]}`),
		txn(`{"put":{"k":"1","k":"2"}}`),
	},
	"empty": {txn(`{"put":{"":"1"}}`), txn(`{"delete":["k",""]}`)},
	"": { // each language, or its HTTP server, has its own words for these
		{"PUT /kv/k", "If-Match: \"1\"\nIf-Match: \"2\"", "new"},
		{"PUT /kv/k", "If-Match: \"1\"\nIf-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT", "new"},
		{"PUT /kv/k", `If-Match : "2"`, "new"},
		{"PUT /kv/caf\xe9", "", "new"},
		{"PUT /kv/100%", "", "new"},
		{"PUT /kv/k", "Idempotency-Key: caf\xe9/1", "new"},
		txn(``), txn(`null`), txn(`[]`), txn(`{"delete":["k"]} {}`), txn("{\x00}\x00"),
		txn(`{"if":null,"delete":["k"]}`),
		txn(`{"if":[],"delete":["k"]}`),
		txn(`{"if":{"x":null},"delete":["k"]}`),
		txn(`{"if":{"k":"1"},"delete":["k"]}`),
		txn(`{"if":{"k":true},"delete":["k"]}`),
		txn(`{"if":{"k":1.5},"delete":["k"]}`),
		txn(`{"put":{"k":null}}`), txn(`{"put":{"k":1}}`),
		txn(`{"delete":"k"}`), txn(`{"delete":["k",null]}`),
		txn(`{"delete":` + strings.Repeat("[", 20000) + strings.Repeat("]", 20000) + `}`),
	},
}

func txn(body string) request { return request{"POST /txn", "", body} }

func TestTheStoresObeyOrRefuse(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts a store in each language: FULL=1, or make languages")
	}
	for _, language := range []string{"go", "python", "javascript"} {
		t.Run(language, func(t *testing.T) {
			s := start(t, program(t, language))
			t.Run("refuses", s.refuses)
			t.Run("obeys", s.obeys)
		})
	}
}

func (s store) refuses(t *testing.T) {
	before := s.expect(t, 200, request{line: "GET /kv"})
	for word, requests := range refused {
		for _, r := range requests {
			assert.Contains(t, s.expect(t, 400, r), word, "%.80q", r)
			require.Equal(t, before, s.expect(t, 200, request{line: "GET /kv"}), "%.80q", r)
		}
	}
}

func (s store) obeys(t *testing.T) {
	s.expect(t, 412, request{"PUT /kv/k", "If-None-Match: *", "new"})
	s.expect(t, 412, request{"DELETE /kv/k", `if-match: "9"`, ""})
	s.expect(t, 204, request{"PUT /kv/k?17", `If-Match: "1"`, "caf\xe9"})
	assert.Equal(t, "caf\xe9", s.expect(t, 200, request{line: "GET /kv/k"}))
	s.expect(t, 200, txn(`{"if":{},"put":{},"delete":[]}`))

	long := strings.Repeat("x", 1<<20-100)
	for spelt, value := range map[string]string{
		``: "", `\ud83d\uDE00`: "😀", `\\ud800`: `\ud800`, `\ufffd`: "\ufffd", `a\":\u0000:\\`: "a\":\x00:\\", long: long,
	} {
		s.expect(t, 200, txn(`{"put":{"käse:":"`+spelt+`"}}`))
		assert.True(t, value == s.expect(t, 200, request{line: "GET /kv/k%C3%A4se:"}), "%.80s", spelt)
	}

	// A key that is not percent-encoded may be refused, but must not be stored under another name.
	status, _, err := s.send(request{"PUT /kv/süß", "", "1"})
	require.NoError(t, err)
	var page struct{ Items []struct{ Key string } }
	require.NoError(t, json.Unmarshal([]byte(s.expect(t, 200, request{line: "GET /kv?prefix=s&after=&limit=0"})), &page))
	assert.Contains(t, []string{"204 [{süß}]", "400 []"}, fmt.Sprint(status, " ", page.Items))
}

// The interpreters pretend to be old. Real old ones can be listed in OLD_PYTHON and OLD_NODE.
func TestAnOldInterpreterIsNamed(t *testing.T) {
	if !slow.Full() {
		t.Skip("starts Python and Node.js: FULL=1, or make languages")
	}
	for _, c := range []struct{ language, flag, pretend, variable, want string }{
		{"python", "-c", `import runpy, sys; sys.version_info = (3, 10, 9); runpy.run_path(sys.argv[1], run_name="__main__")`, "OLD_PYTHON", "Python 3.11"},
		{"javascript", "-e", `Object.defineProperty(process.versions, "node", {value: "24.20.0"}); import(process.argv[1])`, "OLD_NODE", "Node.js 26"},
	} {
		t.Run(c.language, func(t *testing.T) {
			args := program(t, c.language)
			// Alone in a folder, the main file fails if it loads any other before it checks.
			alone := filepath.Join(t.TempDir(), filepath.Base(args[1]))
			text, err := os.ReadFile(args[1])
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(alone, text, 0o644))

			commands := [][]string{{args[0], c.flag, c.pretend, alone}}
			for _, old := range filepath.SplitList(os.Getenv(c.variable)) {
				commands = append(commands, []string{old, args[1]})
			}
			for _, command := range commands {
				said, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput()
				assert.EqualError(t, err, "exit status 1", command[0])
				assert.Contains(t, string(said), "This store needs "+c.want+" or later, not ", command[0])
			}
		})
	}
}

// program returns the command that starts a store. It skips the test without a recent interpreter.
func program(t *testing.T, language string) []string {
	t.Helper()
	return programIn(t, "08", ".", language)
}

// programIn is program for the Go in one folder, and the other languages below another.
func programIn(t *testing.T, goFolder, others, language string) []string {
	t.Helper()
	need := func(what, name string, args ...string) {
		if exec.CommandContext(t.Context(), name, args...).Run() != nil {
			t.Skip("needs", what)
		}
	}
	switch language {
	case "python":
		need("Python 3.11 or later", "python3", "-c", "import sys; sys.exit(sys.version_info < (3, 11))")
		return []string{"python3", others + "/python/main.py"}
	case "javascript":
		need("Node.js 26 or later", "node", "-e", "process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)")
		return []string{"node", others + "/javascript/main.js"}
	}
	binary := filepath.Join(t.TempDir(), "store")
	said, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", binary, "./"+goFolder).CombinedOutput()
	require.NoError(t, err, "%s", said)
	return []string{binary}
}

// store is the address of a running store.
type store string

// start runs a store until the test ends, and gives it the key k at version 1.
func start(t *testing.T, args []string) store {
	t.Helper()
	s := freeAddress(t)
	_, port, _ := net.SplitHostPort(string(s))

	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "PORT="+port, "DIR="+t.TempDir(), "PEERS=", "PYTHONDONTWRITEBYTECODE=1")
	cmd.Stderr = t.Output()
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context has killed it

	require.Eventually(t, func() bool {
		status, _, _ := s.send(request{line: "GET /kv"})
		return status == 200
	}, time.Minute, 20*time.Millisecond, "the store does not start")
	s.expect(t, 204, request{"PUT /kv/k", "", "old"})
	return s
}

// expect checks the status of the answer to r, and returns its body.
func (s store) expect(t *testing.T, want int, r request) string {
	t.Helper()
	status, body, err := s.send(r)
	require.NoError(t, err, "%.80q", r)
	assert.Equal(t, want, status, "%.80q: %.200s", r, body)
	return body
}

func (s store) send(r request) (status int, body string, err error) {
	conn, err := net.Dial("tcp", string(s))
	if err != nil {
		return 0, "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return 0, "", err
	}
	head := fmt.Sprintf("%s HTTP/1.1\nHost: store\nContent-Length: %d\n%s", r.line, len(r.body), r.headers)
	head = strings.ReplaceAll(strings.TrimSuffix(head, "\n")+"\n\n", "\n", "\r\n")
	if _, err := io.WriteString(conn, head+r.body); err != nil {
		return 0, "", err
	}
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(data), err
}
