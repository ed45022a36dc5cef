package program_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/program"
)

// connected types lines into a shell on the server at url and returns the output.
func connected(t *testing.T, url, lines string) string {
	in, out := filepath.Join(t.TempDir(), "in"), filepath.Join(t.TempDir(), "out")
	require.NoError(t, os.WriteFile(in, []byte(lines), 0o644))
	stdin, stdout := os.Stdin, os.Stdout
	defer func() { os.Stdin, os.Stdout = stdin, stdout }()
	var err error
	os.Stdin, err = os.Open(in)
	require.NoError(t, err)
	defer os.Stdin.Close()
	os.Stdout, err = os.Create(out)
	require.NoError(t, err)
	defer os.Stdout.Close()
	require.Zero(t, program.Program{Name: "test"}.Run([]string{"-connect", url}))
	said, err := os.ReadFile(out)
	require.NoError(t, err)
	return string(said)
}

func TestStatusShowsNumbersAsPeopleWriteThem(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"keys": 1001003, "role": "single", "lag": 0.25, "members": [{"disk": 12345678}]}`)
	}))
	defer s.Close()
	require.Equal(t, "keys: 1001003\nlag: 0.25\nmembers: [{\"disk\":12345678}]\nrole: single\n", connected(t, s.URL, "status\n"))
}
