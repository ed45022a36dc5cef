package lab_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

func TestEveryNodeKnowsTheOthersAndOneBeginsTheHistory(t *testing.T) {
	dir := t.TempDir()
	d := start(t, lab.Config{Nodes: 4}, dir, "-say", "it is ID")
	for i, url := range d.urls() {
		require.Regexp(t, `^1=127.0.0.1:\d+,2=127.0.0.1:\d+,3=127.0.0.1:\d+,4=127.0.0.1:\d+$`, get(t, url+"/peers"))
		require.Equal(t, fmt.Sprint("it is n", i+1), get(t, url+"/status"), "flags that were set are for the nodes")
		require.Equal(t, fmt.Sprint(i == 0), get(t, url+"/new"))
	}
	require.NotContains(t, d.Greeting, "their data from last time")
	require.NoError(t, d.Close())
	for _, url := range d.urls() {
		require.True(t, silent(url))
	}

	d = start(t, lab.Config{}, dir)
	require.Len(t, d.urls(), 4, "existing nodes are not left out")
	require.Equal(t, "false", get(t, d.urls()[0]+"/new"))
	require.Contains(t, d.Greeting, "They have kept their data from last time. To start empty: another -dir")
}

// If an empty node began a cluster of its own, the others would follow it and throw theirs away.
func TestANodeWhoseDataIsGoneNeverBeginsAHistory(t *testing.T) {
	dir := t.TempDir()
	d := start(t, lab.Config{}, dir)
	d.says("kill 1", "wipe 1", "start 1")
	require.Equal(t, "false", get(t, d.urls()[0]+"/new"))
	d.says("kill 1", "wipe 1")
	require.NoError(t, d.Close())
	d = start(t, lab.Config{}, dir)
	require.Equal(t, "false", get(t, d.urls()[0]+"/new"), "the others have one")
}

func TestAPersonCausesTheAccidents(t *testing.T) {
	d := start(t, lab.Config{}, t.TempDir(), "-say", `{"id":"ID","role":"follower","leader":"n2","epoch":"4.n2"}`)
	_, err := http.Post(d.urls()[2]+"/crash", "", nil)
	require.Error(t, err)
	require.Eventually(t, func() bool { return strings.Contains(d.says("status"), "exit status 3") }, 10*time.Second, time.Millisecond)
	require.Equal(t, `n1 is paused
error: n1 is already paused
error: n1 is paused; resume it, or kill it first
n2 is down
node  role    term  last entry  note
n1    paused  -     -
n2    down    -     -
n3    down    -     -           exit status 3 (see "log 3")
no leader: no node answers; more than half of them must be running at the addresses you gave
error: n1 does not answer: paused
n1 is running
error: n1 is not paused
n1 is now the leader, in term 7
error: n1 is running; kill it first
error: n2 is down; start it first
n2 has an empty disk
n2 is running
error: n2 is already running
n2 is down
ended in good order
this is the end
error: "0" is not a number above zero; usage: log N [LINES]
error: which node?; usage: kill N | leader
error: which node?; usage: kill N | leader
error: there is no n9; there are n1 to n3
`, d.says("pause 1", "pause 1", "start 1", "kill 2", "status", "promote 1", "resume 1", "resume n1", "promote 1", "wipe 1",
		"kill leader", "wipe 2", "start 2", "start 2", "stop leader", "log 2 1", "log 3 1", "log 2 0", "kill", "kill 1 2", "kill 9"))
	require.Equal(t, 2, strings.Count(d.says("log 2"), "$ "), "every start is in the log")
	require.Contains(t, d.says("help kill"), `"leader" means the current leader`)
}

// Package host tests what a node does once it has been told.
func TestBothEndsAreToldThatALinkIsCut(t *testing.T) {
	d := start(t, lab.Config{Level: lab.Elects}, t.TempDir(), "-say", `{"id":"ID","role":"leader","epoch":"4.ID","members":[{"id":"ID"}]}`)
	require.Equal(t, `n1 is cut off from n2
n1 is cut off from n2, n3
n1 reaches all others
error: n1 has no link to n9: there are n1 to n3
`, d.says("cut 1 2", "cut 1", "heal 1", "cut 1 9"))
	told := func(node, want string) {
		t.Helper()
		require.Eventually(t, func() bool { return strings.HasSuffix(d.says("log "+node+" 1"), "told: "+want+"\n") }, 10*time.Second, time.Millisecond)
	}
	d.says("cut 1 2", "cut 3 1")
	told("1", "is cut off from n2, n3")
	told("2", "is cut off from n1")
	d.says("kill 2", "start 2")
	told("2", "is cut off from n1")
	d.says("heal 1")
	told("1", "")
	told("2", "")
}

func TestLinksAreCutWithoutElectionsTooAndHealAloneRepairsAll(t *testing.T) {
	d := start(t, lab.Config{}, t.TempDir(), "-say", `{"id":"ID","role":"leader","epoch":"4.ID"}`)
	require.Equal(t, `n1 is cut off from n2
n3 is cut off from n1, n2
every node reaches all others
n2 is cut off from n3
`, d.says("cut 1 2", "cut 3", "heal", "cut 2 3"))
	require.Eventually(t, func() bool { return strings.HasSuffix(d.says("log 1 1"), "told: \n") }, 10*time.Second, time.Millisecond)
}

func TestAClusterThatCannotStartLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	_, err := sit(t.Context(), t, lab.Config{Port: 32_100}, dir, "-broken", "2")
	require.ErrorContains(t, err, "cluster in "+dir+": n2 is not listening: it exited (exit status 1): fake: the weather is bad")
	for port := 32_100; port < 32_103; port++ {
		require.True(t, silent(fmt.Sprint("127.0.0.1:", port)))
	}
	require.NoDirExists(t, filepath.Join(dir, "n1"), "its history had no reader")
	d := start(t, lab.Config{}, dir)
	require.Equal(t, "true", get(t, d.urls()[0]+"/new"))
	require.NoError(t, d.Close())
	_, err = sit(t.Context(), t, lab.Config{}, dir, "-broken", "2")
	require.Error(t, err)
	require.FileExists(t, filepath.Join(dir, "n1", "history"), "now its history may have had a reader")

	ctx, cancel := context.WithCancel(t.Context())
	dir = t.TempDir()
	go func() {
		defer cancel() // once n3 is running, though silent
		assert.Eventually(t, func() bool { _, err := os.Stat(filepath.Join(dir, "n3")); return err == nil }, 10*time.Second, time.Millisecond)
	}()
	_, err = sit(ctx, t, lab.Config{}, dir, "-mute", "3")
	require.ErrorContains(t, err, "is not listening: context canceled")
	_, err = lab.Start(t.Context(), lab.Config{Program: "/no/such/program", Dir: t.TempDir()})
	require.ErrorContains(t, err, "cannot be started")
}

func TestPortsThatAreTakenAreExchanged(t *testing.T) {
	thief, err := net.Listen("tcp", "127.0.0.1:32401")
	require.NoError(t, err)
	defer thief.Close()
	d := start(t, lab.Config{Port: 32_400}, t.TempDir())
	require.NotContains(t, d.Address, "32400")
	require.Contains(t, d.Greeting, "32400 or a port near it is in use; n1 is at "+d.urls()[0])
	require.Contains(t, d.Greeting, "curl -iL -X PUT -d hello "+d.urls()[0]+"/kv/greeting")

	_, err = sit(t.Context(), t, lab.Config{Port: 32_400, Known: true}, t.TempDir())
	require.ErrorContains(t, err, "of the ports 32400 to 32402", "others would look for it there")

	require.NotContains(t, d.says("kill 1"), "error")
	other, err := net.Listen("tcp", strings.TrimPrefix(d.urls()[0], "http://"))
	require.NoError(t, err)
	require.Contains(t, d.says("start 1"), "error: n1 has lost its port: it is not listening")
	require.NoError(t, other.Close())
	require.Equal(t, "n1 is running\n", d.says("start 1"))
}

func TestASecondShellFindsTheNodesOfTheFirst(t *testing.T) {
	dir := t.TempDir()
	first := start(t, lab.Config{}, dir, "-say", `{"id":"ID","role":"leader","epoch":"1.ID"}`)
	second := start(t, lab.Config{}, dir)
	require.Equal(t, first.Address, second.Address)
	require.Contains(t, second.Greeting, fmt.Sprintf("This is a second shell on the nodes in %s. They stop with the first shell, process %d,", dir, os.Getpid()))
	require.Contains(t, second.Greeting, "n3 leads.")
	require.Contains(t, second.says("kill 1"), `unknown command "kill"`)
	require.NoError(t, second.Close())
	require.Contains(t, second.says("promote 2"), "n2 is now the leader", "they are still running")
	_, err := sit(t.Context(), t, lab.Config{}, dir, "-mute", "7")
	require.ErrorContains(t, err, "is running the cluster in "+dir+" without -mute=7", "not what was asked for")
	require.NoError(t, first.Close())
	third := start(t, lab.Config{}, dir)
	require.Contains(t, third.says("kill 1"), "n1 is down", "now it has nodes of its own")
}

// The shell runs in another process, because the test is about how that process ends.
func TestTheNodesEndWithTheShell(t *testing.T) {
	for name, end := range map[string]func(*exec.Cmd, io.Closer) error{
		"end of input": func(_ *exec.Cmd, in io.Closer) error { return in.Close() },
		"SIGTERM":      func(c *exec.Cmd, _ io.Closer) error { return c.Process.Signal(syscall.SIGTERM) },
		"SIGKILL":      func(c *exec.Cmd, _ io.Closer) error { return c.Process.Kill() },
	} {
		t.Run(name, func(t *testing.T) {
			c := exec.Command(os.Args[0], "-dir", t.TempDir())
			in, err := c.StdinPipe()
			require.NoError(t, err)
			out, err := c.StdoutPipe()
			require.NoError(t, err)
			require.NoError(t, c.Start())
			_, err = io.WriteString(in, "status all\npause 2\n")
			require.NoError(t, err)
			var urls []string
			for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != "n2 is paused"; {
				urls = append(urls, regexp.MustCompile(`http://\S+`).FindAllString(lines.Text(), -1)...)
			}
			require.Len(t, urls, 3)
			require.NoError(t, end(c, in))
			c.Wait()
			for _, u := range urls {
				require.Eventually(t, func() bool { return silent(u) }, 10*time.Second, 5*time.Millisecond, "even a paused node ends")
			}
		})
	}
}
