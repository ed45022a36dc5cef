package curl

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/edgecase"
)

// echoRequest answers with all that it can see of a request, except what depends on curl's version.
func echoRequest(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	program, _, _ := strings.Cut(r.UserAgent(), "/")
	r.Header.Set("User-Agent", program)
	r.Header.Del("Expect")
	fmt.Fprintf(w, "%s %s %v %x", r.Method, r.RequestURI, r.Header, sha256.Sum256(body))
}

func TestThePrintedCommandSendsTheSameRequest(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip(err)
	}
	t.Setenv("no_proxy", "127.0.0.1")
	requests := []Request{
		Ping(),
		{Method: http.MethodPost, Path: "/sessions"},
		{Method: http.MethodPost, Path: "/txn", Body: "{}", Header: JSONHeader + "\nIdempotency-Key: it's/1"},
	}
	for _, key := range edgecase.Keys() {
		requests = append(requests, Request{Method: http.MethodDelete, Path: KeyPath(key)})
	}
	large := strings.Repeat("0123456789abcdef", edgecase.LargestValue/16)
	padded := "d12" + strings.Repeat("+", edgecase.AboveBuffer)
	for _, value := range append(edgecase.Values(), "@file", "-v\n", large, padded) {
		requests = append(requests, Request{Method: http.MethodPut, Path: "/kv/k", Body: value})
	}

	addr, client := serve(t, echoRequest), New()
	defer client.Close()
	for _, q := range requests {
		command := strings.Replace(q.String(), "127.0.0.1:7070", addr, 1)
		assert.True(t, isVisible(command), command)
		printed, err := exec.CommandContext(t.Context(), "sh", "-c", command).Output()
		require.NoError(t, err, command)
		parts := strings.Split(string(printed), "\r\n\r\n")
		assert.Equal(t, parts[len(parts)-1], client.Send(t.Context(), q, addr).Text, command)
	}
}

func TestACommandIsNeverShortened(t *testing.T) {
	q := Request{Method: http.MethodPut, Path: "/kv/k", Body: strings.Repeat("\x00", 5000)}
	assert.Equal(t, "PUT /kv/k, with a body of 5000 bytes (too long to show as a command)", q.String())
}

func TestAReplyNamesTheRedirectAtWhichCurlWouldStop(t *testing.T) {
	target := "http://" + serve(t, func(http.ResponseWriter, *http.Request) {})
	addr := serve(t, http.RedirectHandler(target, http.StatusTemporaryRedirect).ServeHTTP)
	assert.Equal(t, "200 OK (after a redirect to "+target+", which curl follows with -L)", OneShot().Send(t.Context(), Ping(), addr).String())
}
