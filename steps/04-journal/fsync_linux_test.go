package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
)

// The tests in this file watch the system calls of the real program. A simulated disk cannot show
// whether the flag -sync, store.Open and a real file together lead to an fsync(2). The tests need
// strace and are skipped without it.

func strace(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	path, err := exec.LookPath("strace")
	if err != nil || exec.Command(path, "-o", os.DevNull, "true").Run() != nil {
		t.Skip("needs strace, and permission to trace")
	}
	return exec.Command(path, args...)
}

// asProgram is the environment variable that makes the test binary run the step's program. That saves linking it.
const asProgram = "ZEYRHO_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	m.Run()
}

// programPath returns the path of a binary that runs the step's program.
func programPath(t *testing.T) string {
	t.Helper()
	t.Setenv(asProgram, "1")
	bin, err := os.Executable()
	require.NoError(t, err)
	return bin
}

var listening = regexp.MustCompile(`(http://\S+) \(pid (\d+)\)`)

// start starts the program, perhaps under strace, and returns its address and process id.
func start(t *testing.T, c *exec.Cmd) (url string, pid string) {
	t.Helper()
	pipe, err := c.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, c.Start())
	t.Cleanup(func() { c.Process.Kill(); c.Wait() })
	line, err := bufio.NewReader(pipe).ReadString('\n')
	require.NoError(t, err)
	m := listening.FindStringSubmatch(line)
	require.NotNil(t, m, line)
	t.Cleanup(func() { exec.Command("kill", "-KILL", m[2]).Run() }) // killing strace would leave the program running
	return m[1], m[2]
}

// traced starts the program under strace. It returns the address and a function that lists
// the system calls so far, each with its file name.
func traced(t *testing.T, bin string, flags ...string) (url string, calls func() string) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "calls")
	args := []string{"-f", "-y", "-o", out, "-e", "trace=fsync,/^rename", bin, "-serve", "-listen", "127.0.0.1:0"}
	url, _ = start(t, strace(t, append(args, flags...)...))
	return url, func() string {
		b, err := os.ReadFile(out)
		require.NoError(t, err)
		return string(b)
	}
}

func put(t *testing.T, url, value string) (status int, body string) {
	t.Helper()
	req, err := http.NewRequest(http.MethodPut, url+"/kv/k", strings.NewReader(value))
	require.NoError(t, err)
	resp, err := http.DefaultClient.Do(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return resp.StatusCode, string(b)
}

func TestTheProgramAsksTheDiskAsTheFlagSays(t *testing.T) {
	bin := programPath(t)
	for policy, want := range map[string]int{"batch": 10, "never": 0} {
		url, calls := traced(t, bin, "-dir", t.TempDir(), "-sync", policy)
		before := strings.Count(calls(), "fsync(")
		for range 10 {
			status, body := put(t, url, "v")
			require.Equal(t, http.StatusNoContent, status, body)
		}
		require.Equal(t, want, strings.Count(calls(), "fsync(")-before, "-sync %s", policy)
	}
}

func TestTheProgramSyncsTheNamesOfItsFiles(t *testing.T) {
	dir := t.TempDir()
	url, calls := traced(t, programPath(t), "-dir", dir, "-segment", "4096")
	for range 5 {
		put(t, url, strings.Repeat("v", 3000))
	}
	// Lines about other calls, or about the end of a call, may come in between.
	call := regexp.MustCompile(`(?m)^\d+ +(rename|fsync\(\d+<` + regexp.QuoteMeta(dir) + `>)`)
	labtest.Await(t, "the directory is synced after each renaming", func() bool { // the last rename may have only just happened
		var order strings.Builder
		for _, m := range call.FindAllStringSubmatch(calls(), -1) {
			order.WriteByte(m[1][0])
		}
		renamed := strings.Count(order.String(), "r")
		return renamed > 2 && strings.Count(order.String(), "rf") == renamed
	})
}

func TestAFailedFsyncEndsTheProgram(t *testing.T) {
	c := exec.Command(programPath(t), "-serve", "-listen", "127.0.0.1:0", "-dir", t.TempDir())
	var said strings.Builder
	c.Stderr = &said
	url, pid := start(t, c)
	status, body := put(t, url, "before")
	require.Equal(t, http.StatusNoContent, status, body)
	s := strace(t, "-f", "-o", os.DevNull, "-p", pid, "-e", "trace=fsync", "-e", "inject=fsync:error=EIO")
	told, err := s.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, s.Start())
	t.Cleanup(func() { s.Process.Kill(); s.Wait() })
	line, err := bufio.NewReader(told).ReadString('\n')
	require.NoError(t, err)
	require.Contains(t, line, "attached")
	go io.Copy(io.Discard, told)
	status, body = put(t, url, "after")
	require.Equal(t, http.StatusInternalServerError, status)
	require.Contains(t, body, "it may have happened")
	defer time.AfterFunc(20*time.Second, func() { c.Process.Kill() }).Stop()
	require.ErrorContains(t, c.Wait(), "exit status 1", fmt.Sprint("an fsync has failed; ", said.String()))
	require.Contains(t, said.String(), "the disk has failed")
}
