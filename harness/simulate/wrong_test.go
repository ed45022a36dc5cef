package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"zeyrho/harness/internal/judge/raft/trace"
	"zeyrho/harness/internal/mistakes"
	"zeyrho/harness/internal/simulator"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// inExecute runs code in stage 04, from the tenth entry on.
func inExecute(code string) edit {
	return edit{"node.go", "\treturn n.store.ApplyOnce(cmd)", "if n.log.Last().Index >= 10 {\n" + code + "\n}\nreturn n.store.ApplyOnce(cmd)"}
}

// inMain runs code whenever stage 04 starts.
func inMain(code string) edit { return edit{"main.go", "\tn := NewNode()", code + "\nn := NewNode()"} }

// stage04 holds the variants of stage 04 that the short tests need.
var stage04 = newVariants(4, map[string][]edit{
	"a loop":             {inExecute("for {}")},
	"a deadlock":         {inExecute("n.mu.Lock()")},
	"endless output":     {inExecute(`for { println("hello") }`)},
	"endless allocation": {inExecute("var all [][]byte\nfor { all = append(all, make([]byte, 1<<20)) }")},
	"endless writing":    {inMain(`f, _ := os.Create("x"); for { f.WriteAt(make([]byte, 1<<16), 0) }`)},
	"a panic":            {inExecute("_ = n.log.entries[99]")},
	"an exit":            {inMain("os.Exit(0)")},
	"a missing call":     {inMain(`os.Symlink("wal", "link")`)},
	"a slow start":       {{"slow.go", "", "package main\n\nimport \"time\"\n\nfunc dawdle() { time.Sleep(9 * time.Second) }\n"}, inMain("dawdle()")},

	"files in folders":         {inMain(usesFiles)},
	"a lost update":            {losesUpdates},
	"no sync of the directory": {{"wal.go", `fsync(".")`, ""}},
})

func TestItIsSafeToBeWrong(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status int
		says   string
	}{
		"a loop":             {exitInconclusive, "computes and never waits"},
		"a deadlock":         {exitViolation, `deadlock: goroutines wait for a lock at node.go:\d+`},
		"endless output":     {exitInconclusive, "prints without end"},
		"endless allocation": {exitViolation, "out of memory.*128 MiB"},
		"endless writing":    {exitInconclusive, "writes so much without a sync"},
		"a panic":            {exitViolation, `index out of range.*node.go:\d+`},
		"an exit":            {exitViolation, "ended, although nobody had told it to"},
		"a missing call":     {exitInconclusive, "path_symlink, which the simulator lacks"},
		"a slow start":       {exitInconclusive, "answered almost nothing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status, output := simulate(t, 4, stage04.store(t, name), "-seeds", "1")
			assert.Equal(t, c.status, status, output)
			assert.Regexp(t, c.says, oneLine(output))
		})
	}
}

func TestACompileErrorNamesTheReadersFile(t *testing.T) {
	t.Parallel()
	status, output := simulate(t, 4, copyStage(t, 4, inMain("nonsense()")))
	assert.Equal(t, exitError, status, output)
	assert.Regexp(t, `does not compile.*main.go:\d+:\d+: undefined: nonsense`, oneLine(output))

	status, output = simulate(t, 4, copyStage(t, 4, edit{"lock.go", "", "package main\n\nimport \"syscall\"\n\nvar _ = syscall.Flock\n"}))
	assert.Equal(t, exitInconclusive, status, output)
	assert.Regexp(t, `not for WebAssembly.* lock.go:5:\d+: undefined`, oneLine(output))
}

func TestTheRaceDetectorInGOFLAGSIsLeftOut(t *testing.T) {
	t.Setenv("GOFLAGS", "-race")
	status, output := simulate(t, 4, copyStage(t, 4), "-seeds", "1")
	assert.Equal(t, exitOK, status, output)
}

const usesFiles = `
	must(os.MkdirAll("a/b", 0o755))
	file, err := os.OpenFile("a/b/c", os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o644)
	must(err)
	file.WriteString("abcdef")
	file.WriteAt([]byte("XY"), 2)
	file.WriteAt([]byte("Z"), 7)
	file.Seek(1, 0)
	file.WriteString("_")
	must(file.Sync())
	must(os.Rename("a/b/c", "a/d"))
	list, err := os.ReadDir("a")
	must(err)
	if got := string(readFile("a/d")); got != "a_XYef\x00Z" || len(list) != 2 || !list[0].IsDir() {
		panic(got)
	}
	must(os.RemoveAll("a"))`

func TestFilesMayBeInFoldersAndBeWrittenInTheMiddle(t *testing.T) {
	t.Parallel()
	status, output := simulate(t, 4, stage04.store(t, "files in folders"), "-seeds", "2")
	assert.Equal(t, exitOK, status, output)
}

var refusesTransfers = edit{"main.go", "serve(n.Execute)", `serve(func(c Command) Result {
	if c.Op == "txn" {
		return Result{Status: Conflict}
	}
	return n.Execute(c)
})`}

func TestAStoreThatRefusesEveryTransferIsNotGreen(t *testing.T) {
	t.Parallel()
	status, output := simulate(t, 8, stage08.store(t, "refuses transfers"), "-seed", "1")
	assert.Equal(t, exitInconclusive, status, output)
	assert.Contains(t, output, "no transfer succeeded")
}

func TestAStoreWithOtherMessagesIsJudgedByItsAnswers(t *testing.T) {
	t.Parallel()
	s := copyStage(t, 5)
	for _, name := range []string{"main.go", "replication.go"} {
		text, err := os.ReadFile(filepath.Join(s.dir, name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, name), bytes.ReplaceAll(text, []byte(`"AppendEntries"`), []byte(`"Copy"`)), 0o644))
	}
	status, output := simulate(t, 5, s, "-seeds", "4")
	assert.Equal(t, exitOK, status, output)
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
	status, output := simulate(t, 4, copyStage(t, 4, unusual...), "-seeds", "2")
	assert.Equal(t, exitOK, status, output)
	assert.Contains(t, output, "Your changes to rpc in http.go were not tested")

	imports := edit{"send.go", "", "package main\n\nimport _ \"store/transport\"\n"}
	status, output = simulate(t, 4, copyStage(t, 4, unusual[0], imports))
	assert.Equal(t, exitInconclusive, status, output)
	assert.Contains(t, output, "transport/dial.go:5 uses Dial of package net")
}

func TestAForwardedWriteIsNeitherRepeatedNorCalledRefused(t *testing.T) {
	t.Parallel()
	pool := writeShape(t, mistakes.Forwarding).pool(t, 1)

	var lines []string
	job := func(i int) simulator.Job { return simulator.Job{Stage: 8, Seed: uint64(i + 1), WithHistory: true} }
	require.NoError(t, pool.RunEach(t.Context(), 3, job, func(r simulator.Result) bool {
		assert.Empty(t, r.Findings)
		for _, e := range r.History.Events {
			lines = append(lines, e.Text)
		}
		lines = append(lines, trace.Lines(*r.History, trace.Options{})...)
		return true
	}))
	story := strings.Join(lines, "\n")
	assert.True(t, strings.Contains(story, "\nForward\n") && strings.Contains(story, "(a late copy)"), "these seeds must forward, and repeat")
	assert.False(t, strings.Contains(story, "Forward (a late copy)"))
	assert.False(t, strings.Contains(story, "Forward  ⇒ refuse"))
}
