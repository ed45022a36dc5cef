package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const sample = `package p

import "testing"

func TestPasses(t *testing.T) { t.Log("chatter") }
func TestSlow(t *testing.T)   { t.Skip("takes a minute: FULL=1") }
func TestSlower(t *testing.T) { t.Skip("takes an hour: FULL=1") }
func TestTool(t *testing.T)   { t.Skip("needs strace") }
func TestMac(t *testing.T)    { t.Skip("needs Linux") }
func TestSilent(t *testing.T) { t.SkipNow() }
func TestFails(t *testing.T)  { t.Error("it is broken") }
func TestDies(t *testing.T)   { go panic("it has died"); select {} }

func TestBusy(t *testing.T) {
	t.Run("case", func(t *testing.T) {
		t.Log("needs strace, and has it")
		t.Skip("the machine is busy\nFULL=1")
	})
}
`

func TestOnlyTheSkipsOnTheListPass(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "p_test.go"), []byte(sample), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module p\n"), 0o644))
	allowed, err := parseList("# a comment\n\nlater FULL=1\nany  needs strace\ndarwin needs Linux\n", "linux")
	require.NoError(t, err)

	const refusal = "add its reason to skips.txt"
	for tests, want := range map[string]struct{ said, err string }{
		"Passes":             {`^ok .*\n$`, ""},
		"Passes|Slow|Slower": {`^ok .*\nleft to FULL=1: 2 of these tests\n$`, ""},
		"Passes|Tool":        {`^ok .*\n    skipped TestTool: needs strace\n$`, ""},
		"Passes|Fails":       {`^--- FAIL: TestFails .*\n.*it is broken\n`, ""},
		"Passes|Dies":        {`^--- FAIL: TestDies \(did not end\)\npanic: it has died`, ""},
		"Misspelt(":          {`invalid regexp`, "no test has passed"},
		"Passes|Mac":         {`^--- FAIL: TestMac \(skipped\)\n.*needs Linux\nFAIL\tp\t`, refusal},
		"Passes|Silent":      {`^--- FAIL: TestSilent \(skipped\)\nFAIL\tp\t`, refusal},
		"Passes|Busy":        {`^--- FAIL: TestBusy/case \(skipped\)\n`, refusal},
		"Slow":               {`left to`, "no test has passed"},
		"Misspelt":           {`^ok `, "no test has passed"},
	} {
		t.Run(tests, func(t *testing.T) {
			events, _ := exec.Command("go", "test", "-C", dir, "-json", "-vet=off", "-run", "^Test("+tests+")$").Output() // some are meant to fail
			require.NotEmpty(t, events)
			var said strings.Builder
			r := report{out: &said, allowed: allowed, listFile: "skips.txt"}
			err := r.read(bytes.NewReader(events))
			assert.Regexp(t, want.said, said.String())
			if want.err == "" {
				assert.NoError(t, err)
			} else {
				assert.ErrorContains(t, err, want.err)
			}
		})
	}
}

func TestALineWithoutWordsIsRefused(t *testing.T) {
	_, err := parseList("any needs strace\nany\n", "linux")
	assert.ErrorContains(t, err, "line 2 would allow every skip")
}
