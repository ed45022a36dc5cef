package house_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// goWithoutRace runs the real go, but turns -race into a variable, which needs no C compiler.
const goWithoutRace = `#!/bin/sh
for arg; do
	shift
	if [ "$arg" = -race ]; then export RACE=1; else set -- "$@" "$arg"; fi
done
if [ -n "$RACE" ] && [ -e no-compiler ]; then exit 1; fi
exec "$REAL_GO" "$@"
`

// testThatFailsWith returns the source of a test that fails if a variable is set.
func testThatFailsWith(variable string) string {
	return `package p

import (
	"os"
	"testing"
)

func Test(t *testing.T) {
	if os.Getenv("` + variable + `") != "" {
		t.Fail()
	}
}
`
}

// tinyCourse writes a module with one step, a harness that only prints, and some changed files.
func tinyCourse(t *testing.T, changed map[string]string) (dir string) {
	t.Helper()
	files := map[string]string{
		"bin/go":                       goWithoutRace,
		"go.mod":                       "module zeyrho\n\ngo 1.26\n",
		"harness/main.go":              "package main\n\nfunc main() { println(\"the column\") }\n",
		"steps/01-map/main.go":         "package main\n\nfunc main() {}\n",
		"steps/01-map/big/p.go":        "package p\n\nimport _ \"zeyrho/steps/01-map/small\"\n",
		"steps/01-map/big/p_test.go":   testThatFailsWith("GOGC"), // which is meant for the compiler alone
		"steps/01-map/small/p.go":      "package p\n",
		"steps/01-map/small/p_test.go": testThatFailsWith("GOGC"),
	}
	maps.Copy(files, changed)
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(dir, "harness/scripts"), os.DirFS("../scripts")))
	for name, text := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o755))
	}
	return dir
}

// checkStep does what make step-1 does.
func checkStep(t *testing.T, dir string) (said string, status int) {
	t.Helper()
	realGo, err := exec.LookPath("go")
	require.NoError(t, err)
	path := filepath.Join(dir, "bin") + ":" + os.Getenv("PATH")
	return runIn(t, dir, "env", "GOGC=", "GOWORK=off", "REAL_GO="+realGo, "PATH="+path, "sh", "harness/scripts/test.sh", "1")
}

func TestAStepSaysWhatItBuildsAndRunsItsSmallestTestFirst(t *testing.T) {
	dir := tinyCourse(t, nil)
	said, status := checkStep(t, dir)
	assert.Zero(t, status, said)
	assert.Regexp(t, `^.*steps/01-map\nbuilding \d+ packages? for the first test.*\nok .*/small\s.*\nok .*/big\s`, said)

	said, status = checkStep(t, dir)
	assert.Zero(t, status, said)
	assert.NotContains(t, said, "building", "everything is in the cache now")
}

func TestEachCheckOfAStepCanFailItAndNoneStopsTheMatrix(t *testing.T) {
	if testing.Short() {
		t.Skip("takes a quarter of a minute: FULL=1")
	}
	for name, c := range map[string]struct{ file, text, want string }{
		"test":   {"steps/01-map/big/p_test.go", testThatFailsWith("PATH"), `--- FAIL.*\[2/4\]`},
		"import": {"steps/01-map/big/p.go", "package p\n\nimport _ \"zeyrho/gone\"\n", `zeyrho/gone.*\[2/4\]`},
		"gofmt":  {"steps/01-map/small/p.go", "package  p\n", `gofmt +FAILED`},
		"vet":    {"steps/01-map/small/p.go", "package p\n\nfunc f(x int) { x = x }\n", `vet +FAILED`},
		"race":   {"steps/01-map/big/p_test.go", testThatFailsWith("RACE"), `\[3/4\].*--- FAIL`},
		"matrix": {"harness/main.go", "package main\n\nfunc main() { panic(\"the column\") }\n", `\[4/4\].*panic`},
	} {
		t.Run(name, func(t *testing.T) {
			said, status := checkStep(t, tinyCourse(t, map[string]string{c.file: c.text}))
			assert.Equal(t, 1, status, said)
			assert.Regexp(t, "(?s)"+c.want, said)
			assert.Contains(t, said, "the column")
		})
	}
}

func TestWithoutTheRaceDetectorAStepIsTestedOnceAndSaysSo(t *testing.T) {
	said, status := checkStep(t, tinyCourse(t, map[string]string{"no-compiler": ""}))
	assert.Zero(t, status, said)
	assert.Contains(t, said, "The race detector does not work here")
	assert.Equal(t, 1, strings.Count(said, "01-map/big"), said)
}
