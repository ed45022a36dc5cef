// Package labtest answers: how does a test start one node of a step in its own process?
package labtest

import (
	"flag"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/ports"
	"zeyrho/steps/03-server/program"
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

// Ask sends an operator's request to an open node, and returns the answer's status and body.
func Ask(o program.Opened, method, path, body string) (int, string) {
	answer := httptest.NewRecorder()
	o.Wrap(http.NotFoundHandler()).ServeHTTP(answer, httptest.NewRequest(method, path, strings.NewReader(body)))
	return answer.Code, answer.Body.String()
}

// FreeAddress returns an address on this machine at which nobody listens. It is reserved until the
// test ends, so a server can start late or restart without losing it to another test.
func FreeAddress(t *testing.T) string {
	t.Helper()
	address, err := ports.Reserve(t.Context())
	require.NoError(t, err)
	return address
}
