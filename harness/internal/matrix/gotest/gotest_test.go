package gotest_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/matrix/gotest"
)

func TestEachWayToFailIsNamedOnceWithoutItsStack(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	require.NoError(t, os.WriteFile("go.mod", []byte("module m\n\ngo 1.26\n"), 0o644))
	for dir, body := range map[string]string{
		"a": `for range 3 { t.Run("", func(t *testing.T) { t.Error("wrong") }) }`,
		"b": `go panic("boom"); select {}`,
		"c": `oops()`,
		"d": `t.Run("", func(*testing.T) {})`,
	} {
		require.NoError(t, os.Mkdir(dir, 0o755))
		source := `package p; import "testing"; func TestIt(t *testing.T) { ` + body + ` }`
		require.NoError(t, os.WriteFile(dir+"/p_test.go", []byte(source), 0o644))
	}

	var log strings.Builder
	got, err := gotest.Run(t.Context(), &log, "./...")
	require.NoError(t, err)
	assert.Equal(t, gotest.Outcome{Passed: 1, Failures: []gotest.Failure{
		{Dir: "a", Test: "TestIt", Message: "p_test.go:1: wrong"},
		{Dir: "b", Test: "TestIt", Message: "panic: boom"},
		{Dir: "c", Message: "c/p_test.go:1:58: undefined: oops"},
	}}, got)
	assert.Contains(t, log.String(), "goroutine ")

	_, err = gotest.Run(t.Context(), &log, "./...", "-timeout", "nonsense")
	assert.Error(t, err, "a go test that ran nothing has not passed")
}

func TestANameReadsAsASentence(t *testing.T) {
	f := gotest.Failure{Test: "TestAPageOverHTTPHas1000KeysAtATime"}
	assert.Equal(t, "A page over HTTP has 1000 keys at a time.", f.Sentence())
}
