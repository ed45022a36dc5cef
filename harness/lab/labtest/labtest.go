// Package labtest starts one node of a step inside a test's own process.
package labtest

import (
	"flag"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/ports"
	"zeyrho/steps/support/program"
)

// Open opens the node that p would serve with these flags, in a new directory unless they name one. The
// node is closed when the test ends.
func Open(t *testing.T, p program.Program, args string) (program.Opened, error) {
	t.Helper()
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.String("listen", "127.0.0.1:7001", "")
	p.Flags(flags)
	if err := flags.Parse(append([]string{"-dir", t.TempDir()}, strings.Fields(args)...)); err != nil {
		return program.Opened{}, err
	}

	o, err := p.Open(slog.New(slog.DiscardHandler))
	if err == nil {
		t.Cleanup(func() { require.NoError(t, o.Close()) })
	}
	return o, err
}

// Ask sends an operator's request to an open node, and returns the answer's status and body. Like a client, it
// tries again if the node is overloaded: on a busy machine, even a single request may wait too long in the queue.
func Ask(o program.Opened, method, path, body string) (int, string) {
	const attempts = 10
	var answer *httptest.ResponseRecorder
	for range attempts {
		answer = httptest.NewRecorder()
		o.Wrap(http.NotFoundHandler()).ServeHTTP(answer, httptest.NewRequest(method, path, strings.NewReader(body)))
		if !strings.Contains(answer.Body.String(), `"code":"overloaded"`) {
			break
		}
	}
	return answer.Code, answer.Body.String()
}

// Status returns the status of an open node. It asks again if the node was too slow to say its role.
func Status(t *testing.T, o program.Opened) (status map[string]any) {
	t.Helper()
	Await(t, "the node knows its role", func() bool {
		status = o.Status()
		return status["role"] != "unknown"
	})
	return status
}

// Await waits until done returns true, in a test that cannot run in virtual time. It gives up after a number
// of looks, not of seconds, so the time in which a busy machine holds the test up does not count.
func Await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for range 5000 {
		if done() {
			return
		}
		time.Sleep(time.Millisecond)
	}
	t.Fatal("waited in vain until " + what)
}

// FreeAddress returns an address on this machine at which nobody listens. It is reserved until the
// test ends, so a server can start late or restart without losing it to another test.
func FreeAddress(t *testing.T) string {
	t.Helper()
	address, err := ports.Reserve(t.Context())
	require.NoError(t, err)
	return address
}
