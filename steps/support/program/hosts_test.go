package program_test

import (
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/program"
)

func TestAllowHostAddsNamesOfTheServer(t *testing.T) {
	_, url := serveStuck(t, "-allow-host", "proxy.example, Box:8080", "-allow-host", "store")
	ask := func(host string) string {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/nothing", nil)
		require.NoError(t, err)
		r.Host = host
		a, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		defer a.Body.Close()
		body, err := io.ReadAll(a.Body)
		require.NoError(t, err)
		return a.Status + " " + string(body)
	}

	for _, allowed := range []string{"proxy.example:443", "box", "store"} {
		require.Regexp(t, "^404", ask(allowed))
	}
	require.Regexp(t, "^403 .*-allow-host", ask("page.example"))
}

func TestAllowHostTakesOnlyHostNames(t *testing.T) {
	for _, bad := range []string{"", "a,,b", "http://proxy.example", "proxy.example/kv", "*.example", "a b"} {
		require.Equal(t, 2, program.Program{}.Run([]string{"-allow-host", bad}), bad)
	}
}
