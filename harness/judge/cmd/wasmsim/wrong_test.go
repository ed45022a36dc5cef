package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
)

// inMain runs code whenever stage 04 starts.
func inMain(code string) edit { return edit{"main.go", "\tn := NewNode()", code + "\nn := NewNode()"} }

func TestItIsSafeToBeWrong(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status int
		says   string
	}{
		"sim-a-loop":             {cmdline.ExitInconclusive, "is running without ever blocking"},
		"sim-a-deadlock":         {cmdline.ExitViolation, `deadlock: goroutines wait for a lock at node.go:\d+`},
		"sim-endless-output":     {cmdline.ExitInconclusive, "prints without end"},
		"sim-endless-allocation": {cmdline.ExitViolation, "out of memory.*128 MiB"},
		"sim-endless-writing":    {cmdline.ExitInconclusive, "writes so much without a sync"},
		"sim-a-panic":            {cmdline.ExitViolation, `index out of range.*node.go:\d+`},
		"sim-an-exit":            {cmdline.ExitViolation, "exited unexpectedly"},
		"sim-a-missing-call":     {cmdline.ExitInconclusive, "path_symlink, which the simulator lacks"},
		"sim-a-slow-start":       {cmdline.ExitInconclusive, "answered almost nothing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			output := requireStatus(t, c.status, 4, sharedStore(t, name), "-seeds", "1")
			assert.Regexp(t, c.says, plain.OneLine(output))
		})
	}
}

func TestEndlessSplitVotesPointToTheTimeout(t *testing.T) {
	t.Parallel()
	output := requireStatus(t, cmdline.ExitViolation, 7, writeStore(t, "the-timeout-is-not-random"))
	assert.Contains(t, plain.OneLine(output), "Is the election timeout random")
}

func TestACompileErrorNamesTheReadersFile(t *testing.T) {
	t.Parallel()
	output := requireStatus(t, cmdline.ExitUsage, 4, copyStage(t, 4, inMain("nonsense()")))
	assert.Regexp(t, `does not compile.*main.go:\d+:\d+: undefined: nonsense`, plain.OneLine(output))

	output = requireStatus(t, cmdline.ExitInconclusive, 4, copyStage(t, 4, edit{"lock.go", "", "package main\n\nimport \"syscall\"\n\nvar _ = syscall.Mmap\n"}))
	assert.Regexp(t, `not for WebAssembly.* lock.go:5:\d+: undefined`, plain.OneLine(output))
}

func TestTheRaceDetectorInGOFLAGSIsLeftOut(t *testing.T) {
	t.Setenv("GOFLAGS", "-race")
	requireStatus(t, cmdline.ExitOK, 4, copyStage(t, 4), "-seeds", "1")
}

func TestFilesMayBeInFoldersAndBeWrittenInTheMiddle(t *testing.T) {
	t.Parallel()
	requireStatus(t, cmdline.ExitOK, 4, sharedStore(t, "sim-files-in-folders"), "-seeds", "2")
}

func TestAStoreThatRefusesEveryTransferIsNotGreen(t *testing.T) {
	t.Parallel()
	assert.Regexp(t, "^a transaction must check its conditions.*acct-", violationOfStage08(t, writeStore(t, "sim-refuses-transfers")))
}

func TestWriteSkewIsFound(t *testing.T) {
	t.Parallel()
	assert.Regexp(t, "^a transaction must check its conditions.*on-leave-", violationOfStage08(t, writeStore(t, "read-keys-are-checked-early")))
}

// violationOfStage08 returns what is wrong with the first seed. It doesn't shrink the run, which would take many more.
func violationOfStage08(t *testing.T, s store) string {
	r, err := s.pool(t, 1).Run(t.Context(), wasmsim.Job{Stage: 8, Seed: 1})
	require.NoError(t, err)
	require.Equal(t, check.Violation, r.DecidingFinding().Verdict)
	return plain.OneLine(r.DecidingFinding().Reason)
}

func TestAStoreWithOtherMessagesIsJudgedByItsAnswers(t *testing.T) {
	t.Parallel()
	s := copyStage(t, 5)
	for _, name := range []string{"main.go", "replication.go"} {
		text, err := os.ReadFile(filepath.Join(s.dir, name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, name), bytes.ReplaceAll(text, []byte(`"AppendEntries"`), []byte(`"Copy"`)), 0o644))
	}
	output := requireStatus(t, cmdline.ExitOK, 5, s, "-seeds", "4")
	assert.Contains(t, output, "Only its answers were judged")
}

func TestItLooksAtTheProgramThatGoBuilds(t *testing.T) {
	t.Parallel()
	const dials = "package transport\n\nimport \"net\"\n\nvar Dial = net.Dial\n"
	unusual := []edit{
		{"transport/dial.go", "", dials}, // nobody imports it
		{"._wal.go", "", "\x00\x05"},
		{"load.go", "", "//go:build ignore\n\n" + dials},
		{"http.go", `json:"key"`, `json:"name"`},
		{"http.go", "IfVersion *int   `json:\",omitzero\"`", "IfVersion *int `json:\"if_version\"`"},
		{"http.go", "return false\n", "return true\n"},
		{"bye.go", "", `package main

			import ("net/http"; "os"; "os/signal")

			func init() {
				interrupt := make(chan os.Signal, 1)
				signal.Notify(interrupt, os.Interrupt)
				go func() { <-interrupt; os.Exit(http.StatusOK) }()
				for range 2 {
					_, err := os.CreateTemp(env("DIR"), "")
					must(err)
				}
			}`},
	}
	output := requireStatus(t, cmdline.ExitOK, 4, copyStage(t, 4, unusual...), "-seeds", "2")
	assert.Contains(t, output, "Your changes to rpc in http.go were not tested")

	imports := edit{"send.go", "", "package main\n\nimport _ \"store/transport\"\n"}
	output = requireStatus(t, cmdline.ExitInconclusive, 4, copyStage(t, 4, unusual[0], imports))
	assert.Contains(t, output, "transport/dial.go:5 uses Dial of package net")
}

func TestAForwardedWriteIsNeitherRepeatedNorCalledRefused(t *testing.T) {
	t.Parallel()
	pool := writeShape(t, mistakes.Forwarding).pool(t, 1)

	var lines []string
	job := func(i int) wasmsim.Job { return wasmsim.Job{Stage: 8, Seed: uint64(i + 1), WithHistory: true} }
	require.NoError(t, pool.RunEach(t.Context(), 3, job, func(r wasmsim.Result) bool {
		assert.Empty(t, r.Findings)
		for _, e := range r.History.Events {
			lines = append(lines, e.Text)
		}
		lines = append(lines, rafttrace.Lines(*r.History, rafttrace.Options{})...)
		return true
	}))
	narrative := strings.Join(lines, "\n")
	assert.True(t, strings.Contains(narrative, "\nForward\n") && strings.Contains(narrative, "(a delayed duplicate)"), "these seeds must forward, and repeat")
	assert.False(t, strings.Contains(narrative, "Forward (a delayed duplicate)"))
	assert.False(t, strings.Contains(narrative, "Forward  ⇒ refuse"))
}
