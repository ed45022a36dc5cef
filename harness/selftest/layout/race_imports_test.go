package layout_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// make step-2 also runs step 02's tests under the race detector, which compiles everything that they import
// a second time. Testify imports net/http, and with it TLS, which would be most of that wait.
func TestStep02IsTestedWithoutHeavyImports(t *testing.T) {
	const importsOfEach = `{{range .Imports}}{{$.ImportPath}} imports {{.}}{{"\n"}}{{end}}`
	said, status := runIn(t, root, "go", "list", "-buildvcs=false", "-deps", "-test", "-f", importsOfEach, "./steps/02-concurrency/...")
	require.Zero(t, status, said)
	require.Contains(t, said, " imports testing\n")

	for line := range strings.Lines(said) {
		importer, imported, _ := strings.Cut(strings.TrimSpace(line), " imports ")
		if imported == "net/http" || imported == "crypto/tls" || strings.HasPrefix(imported, "github.com/stretchr/testify") {
			t.Errorf("%s imports %s, which make step-2 would compile twice; write step 02's tests in plain Go", importer, imported)
		}
	}
}
