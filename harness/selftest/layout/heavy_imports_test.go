package layout_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A new reader waits for everything that make step-1 compiles, and make step-2 compiles its tests' imports a second
// time, for the race detector. Testify imports net/http, and with it TLS, which would be much of both waits.
func TestSteps01And02AreTestedWithoutHTTP(t *testing.T) {
	const heavy = `^(net/http|crypto/tls|github.com/stretchr/testify/.*)$`
	refuseImports(t, heavy, "write the tests of steps 01 and 02 in plain Go",
		"-test", "./steps/01-map/...", "./steps/02-concurrency/...")
	refuseImports(t, heavy, "give the file the build constraint !nohttp; see harness/matrix/nohttp.go",
		"-tags", "nohttp", "./harness/matrix/cmd/step")
	refuseImports(t, heavy, "give the file the build constraint !early",
		"-tags", "early", "./harness/matrix/cmd/driver")
}

// If the tester imported a step or an engine, every edit to a step would rebuild it, and make step-1 would compile them all.
func TestTheTesterImportsNoStepAndNoEngine(t *testing.T) {
	refuseImports(t, `^zeyrho/(steps/0|harness/matrix/engines/)`, "leave that work to the driver", "./harness/matrix/cmd/step")
}

// refuseImports fails for each import that matches unwanted, among the packages that go list -deps finds for args.
func refuseImports(t *testing.T, unwanted, advice string, args ...string) {
	t.Helper()
	const importsOfEach = `{{range .Imports}}{{$.ImportPath}} imports {{.}}{{"\n"}}{{end}}`
	said, status := runIn(t, root, append([]string{"go", "list", "-buildvcs=false", "-deps", "-f", importsOfEach}, args...)...)
	require.Zero(t, status, said)
	require.Contains(t, said, " imports fmt\n")

	pattern := regexp.MustCompile(unwanted)
	for line := range strings.Lines(said) {
		importer, imported, _ := strings.Cut(strings.TrimSpace(line), " imports ")
		if pattern.MatchString(imported) && !pattern.MatchString(importer) {
			t.Errorf("%s imports %s, which makes make step-N slower: %s", importer, imported, advice)
		}
	}
}
