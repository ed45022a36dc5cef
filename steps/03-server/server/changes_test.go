package server_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
)

// A later step adds a path, whose requests have the same bounds as a put.
func TestAChangeIsAnsweredLikeAPut(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var id session.Identity
		r := startBuffered(t, newStore(), server.Config{Changes: map[string]server.Change{
			"/double": func(_ context.Context, from session.Identity, body []byte) (kv.Version, error) {
				id = from
				if string(body) == "no" {
					p := server.NewProblem(http.StatusPreconditionFailed, server.CodeConflict, "somebody was faster")
					p.Members = json.RawMessage(`{"who":["alice"]}`)
					return 0, p
				}
				return kv.Version(2 * len(body)), nil
			},
		}})
		a := r.do("POST", "/double", "12345", "Idempotency-Key: s/7")
		require.Equal(t, []any{200, `"10"`, session.Identity{Session: "s", Number: 7}}, []any{a.StatusCode, a.Header.Get("ETag"), id})
		require.JSONEq(t, `{"version":10}`, a.body)
		a = r.do("POST", "/double", "no")
		require.Equal(t, []any{412, session.Identity{}}, []any{a.StatusCode, id})
		require.JSONEq(t, `{"type":"urn:zeyrho:problem:conflict","title":"Precondition Failed","status":412,"code":"conflict","detail":"somebody was faster","who":["alice"]}`, a.body)

		for _, c := range []struct {
			method, path, body, header string
			code                       server.Code
		}{
			{"PUT", "/double", "", "", server.CodeMethod},
			{"POST", "/double/", "", "", server.CodeNoSuchPath},
			{"POST", "/double?x=1", "", "", server.CodeInvalid},
			{"POST", "/double", "", `If-Match: "1"`, server.CodeInvalid},
			{"POST", "/double", "", "Idempotency-Key: 1", server.CodeInvalid},
			{"POST", "/double", "", "Content-Encoding: gzip", server.CodeEncoded},
			{"POST", "/double", strings.Repeat("x", kv.MaxValue+1), "", server.CodeTooLarge},
		} {
			if c.header == "" {
				c.header = "Accept: */*"
			}
			require.Equal(t, c.code, r.do(c.method, c.path, c.body, c.header).code(), "%+.100v", c)
		}
	})
}
