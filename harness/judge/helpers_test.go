package judge

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/slow"
)

// A test calls t.Parallel if it runs a single test, or only those of stages 01 to 04. It does not if
// it needs the machine to itself: for rules, for all tests of a cluster, and for a ✓ in a challenge.

// parallelTests is the default of go test's -parallel. The tests mostly wait, so Go's own default would
// leave two cores idle; and each starts a dozen processes, so on many cores it would swamp the disk.
const parallelTests = 4

// programDir holds the programs that the tests share.
var programDir string

// RunTests runs the tests, for TestMain.
func RunTests(m *testing.M) (status int, err error) {
	if programDir, err = os.MkdirTemp("", "zeyrho-programs-"); err != nil {
		return 1, err
	}
	defer os.RemoveAll(programDir)
	os.Unsetenv("PYTHONUNBUFFERED") // the judge must set it
	if err := flag.Set("test.parallel", fmt.Sprint(parallelTests)); err != nil {
		return 1, err
	}
	return slow.Run(m), nil // it parses the flags, so the command line wins
}

func skipUnlessFull(t *testing.T, takes string) {
	t.Helper()
	if !slow.Full() {
		t.Skip("takes " + takes + ": FULL=1")
	}
}

func repository(t testing.TB) string {
	root, err := real.Root(".")
	require.NoError(t, err)
	return root
}

func runGo(t testing.TB, dir string, args ...string) {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
}

type sharedProgram struct {
	sync.Mutex
	path string // "" until it is built
}

var sharedPrograms sync.Map // of *sharedProgram

// buildOnce returns the program that key stands for. If no test has built it yet, build must write it.
func buildOnce(t testing.TB, key any, build func(program string)) string {
	found, _ := sharedPrograms.LoadOrStore(key, new(sharedProgram))
	p := found.(*sharedProgram)
	p.Lock()
	defer p.Unlock()
	if p.path == "" {
		dir, err := os.MkdirTemp(programDir, "")
		require.NoError(t, err)
		build(filepath.Join(dir, "program"))
		p.path = filepath.Join(dir, "program")
	}
	return p.path
}

func testBinary(t testing.TB) string {
	self, err := os.Executable()
	require.NoError(t, err)
	return self
}

func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// harnessProgram returns a program with the harness's verbs. TestMain makes the test binary one. But the
// judge starts hundreds of clients, and with the race detector they would starve the store.
func harnessProgram(t testing.TB) string {
	if !hasRaceDetector() {
		return testBinary(t)
	}
	return buildOnce(t, "harness", func(program string) {
		runGo(t, ".", "build", "-race=false", "-buildvcs=false", "-o", program, "zeyrho/harness")
	})
}

// harnessCommand returns a command that runs the harness in dir.
func harnessCommand(t *testing.T, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), harnessProgram(t), args...)
	cmd.Dir, cmd.Args[0] = dir, "./judge" // the lines that repeat a failure begin with this
	link := filepath.Join(dir, "judge")
	if _, err := os.Lstat(link); err != nil {
		require.NoError(t, os.Symlink(cmd.Path, link))
	}
	return cmd
}

// lockedBuffer collects what the judge prints. A timer may still write while the test reads.
type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// try runs the verb and returns what it prints.
func try(t testing.TB, args ...string) (status int, said string) {
	return tryInto(t, t.TempDir(), args...)
}

// machine is shared by everything that builds or judges a store, unless a run needs it alone.
var machine sync.RWMutex

// tryInto is try, and leaves the judge's files in outputDir. If the machine was too busy for a verdict, it runs
// the judge once more, alone. No other verdict gets a second run, because a reader's would not.
func tryInto(t testing.TB, outputDir string, args ...string) (status int, said string) {
	status, said = tryHolding(t, machine.RLocker(), outputDir, args)
	if status != cmdline.ExitInconclusive || !strings.Contains(unwrapped(said), "too busy") {
		return status, said
	}
	t.Log("the machine was too busy, so this runs again alone:\n" + said)
	return tryHolding(t, &machine, outputDir, args)
}

func tryHolding(t testing.TB, lock sync.Locker, outputDir string, args []string) (status int, said string) {
	lock.Lock()
	defer lock.Unlock()
	var out lockedBuffer
	o := options{out: &out, outputDir: outputDir, harnessProgram: harnessProgram(t)}
	status, err := o.try(t.Context(), args)
	if err != nil {
		fmt.Fprint(&out, err)
	}
	return status, out.String()
}

// historyFile returns where tryInto leaves the history of a test.
func historyFile(outputDir, test string) string {
	return filepath.Join(outputDir, "runs", "yours-"+test+"-1.jsonl")
}

func readHistory(t testing.TB, outputDir, test string) history.History {
	h, err := cmdline.ReadHistory(historyFile(outputDir, test))
	require.NoError(t, err)
	return h
}

// unwrapped returns text on one line, with single spaces.
func unwrapped(text string) string { return strings.Join(strings.Fields(text), " ") }

// requireStatus runs try, requires an exit status, and returns what it has printed.
func requireStatus(t *testing.T, want int, args ...string) (said string) {
	t.Helper()
	got, said := try(t, args...)
	require.Equal(t, want, got, "%s", said)
	return said
}

// requireVerdict runs try, and requires an exit status and some words, however they are wrapped.
func requireVerdict(t *testing.T, status int, words string, args ...string) {
	t.Helper()
	require.Contains(t, unwrapped(requireStatus(t, status, args...)), words)
}

// needSyncMethod skips the test unless this machine can find a missing sync in that way.
func needSyncMethod(t *testing.T, way syncprobe.Method) {
	t.Helper()
	switch way {
	case syncprobe.Power:
		if _, err := syncprobe.In(t.TempDir()); err != nil {
			t.Skip("this machine cannot cut the power:", err)
		}
	case syncprobe.Cache:
		if err := real.ProbeDirty(t.TempDir()); err != nil {
			t.Skip("needs a file system that says what is still in memory:", err)
		}
	}
}

// requireStatusWithSyncMethod is requireStatus on a machine that finds a missing sync in that way. The environment chooses the
// way, so the judge gets a process of its own.
func requireStatusWithSyncMethod(t *testing.T, way syncprobe.Method, want int, args ...string) (said string) {
	needSyncMethod(t, way)
	cmd := harnessCommand(t, t.TempDir(), append([]string{"try"}, args...)...)
	cmd.Env = append(os.Environ(), syncprobe.Variable+"="+string(way))
	cmd.Stderr = t.Output()
	text, err := cmd.Output()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	require.Equal(t, want, cmd.ProcessState.ExitCode(), "%s", text)
	return string(text)
}
