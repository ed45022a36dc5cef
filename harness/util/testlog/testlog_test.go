package testlog_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testlog"
)

const tests = `package p

import ("fmt"; "testing")

func TestPasses(t *testing.T) {}
func TestSkips(t *testing.T) { t.Skip("not today") }
func TestFailsItself(t *testing.T) { t.Run("good", func(*testing.T) {}); t.Error("the parent") }

func TestSubtests(t *testing.T) {
	t.Run("bad", func(t *testing.T) { t.Parallel(); t.Log("one"); fmt.Println("debug"); t.Error("two\nlines") })
	t.Run("good", func(t *testing.T) { t.Parallel(); t.Log("other") })
}

func Example() {
	fmt.Println("key   value\na     1\nb     2")
	// Output:
	// key   value
	// a     1
	// b     3
}

func TestCrashes(t *testing.T) { t.Run("sub", func(*testing.T) { go panic("boom"); select {} }) }
`

// logsOf runs the tests that flag selects twice, and returns the log that each form of output gives.
func logsOf(t *testing.T, dir, flag string) map[string]*testlog.Log {
	run := func(form string) string {
		cmd := exec.Command("go", "test", "-C", dir, "-vet=off", "-parallel=1", form, flag)
		cmd.Env = append(os.Environ(), "GOWORK=off")
		output, _ := cmd.Output() // the tests are meant to fail
		return string(output)
	}
	var fromJSON testlog.Log
	for line := range strings.Lines(run("-json")) {
		var e testlog.Event
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		fromJSON.Add(e)
	}
	return map[string]*testlog.Log{"-json": &fromJSON, "-v": testlog.Parse(run("-v"))}
}

func TestBothFormsOfOutputGiveTheSameAnswers(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module m\n\ngo 1.27\n"), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "p_test.go"), []byte(tests), 0o644))

	for form, log := range logsOf(t, dir, "-skip=Crashes") {
		passed, failed := log.Count()
		assert.Equal(t, [2]int{3, 2}, [2]int{passed, failed}, form)
		assert.Equal(t, []string{"TestFailsItself", "TestSubtests/bad", "Example"}, log.Failures(), form)
		assert.Equal(t, []string{"one\n", "two\nlines\n"}, testlog.Messages(log.Output("TestSubtests/bad")), form)
		assert.Equal(t, []string{"the parent\n"}, testlog.Messages(log.Output("TestFailsItself")), form)
		assert.Equal(t, []string{"not today\n"}, testlog.Messages(log.Output("TestSkips")), form)
		difference, _ := testlog.ExampleDifference(log.Output("Example"))
		assert.Equal(t, testlog.Difference{Got: "b     2", Want: "b     3", Heading: "key   value"}, difference, form)
		assert.Empty(t, log.Crash(), form)
		assert.Empty(t, log.Unfinished(), form)
	}

	for form, log := range logsOf(t, dir, "-run=Passes|Crashes") {
		assert.Regexp(t, `^panic: boom\n\ngoroutine `, log.Crash(), form)
		assert.Equal(t, "TestCrashes/sub", log.Latest(), form)
		assert.Equal(t, []string{"TestCrashes/sub"}, log.Unfinished(), form)
	}
}

func TestAnExampleDiffersAtItsFirstWrongLine(t *testing.T) {
	for report, want := range map[string]testlog.Difference{
		"got:\na\nwant:\na\nb\n":         {Got: "(nothing)", Want: "b"},
		"got:\na\nb\nwant:\na\nFAIL\n":   {Got: "b", Want: "(nothing)"},
		"got:\n\nwant:\na   1\n":         {Got: "", Want: "a   1"},
		"got:\na  b\nwant:\na b\nFAIL\n": {Got: "(nothing)", Want: "(nothing)"},
	} {
		got, found := testlog.ExampleDifference(report)
		assert.True(t, found, report)
		assert.Equal(t, want, got, report)
	}
	_, found := testlog.ExampleDifference("    a_test.go:1: got:\n        1\n        want:\n        2\n")
	assert.False(t, found, "a test's own message is no Example's report")
}

func TestOutputBeyondTheLimitIsDroppedButACrashIsStillSeen(t *testing.T) {
	log := testlog.Log{Limit: 4}
	for _, line := range []string{"one\n", "two\n", "panic: boom\n", "stack\n"} {
		log.Add(testlog.Event{Action: "output", Test: "TestA", Output: line})
	}
	assert.Equal(t, "one\n", log.Output("TestA"))
	assert.Equal(t, "panic: boom\n", log.Crash())
}
