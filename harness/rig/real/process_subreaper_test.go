package real_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/rig/real"
)

// belowSubreaper describes a command below a subreaper. If it starts this test binary, that runs as program.
func belowSubreaper(program string, command ...string) real.Spec {
	return real.Spec{
		Name: program, Path: command[0], Args: command[1:],
		Keeper: []string{os.Args[0]},
		Env:    []string{"REAL_TEST_PROGRAM=keeper", "REAL_TEST_KEPT=" + program},
	}
}

// sleeper starts a child that does nothing for a minute.
func sleeper(attributes *syscall.SysProcAttr) *exec.Cmd {
	cmd := exec.Command("sleep", "60")
	cmd.SysProcAttr = attributes
	if err := cmd.Start(); err != nil {
		panic(err)
	}
	return cmd
}

// family starts a child in its own group, one in another group, one in another session, and an
// orphan. It prints their pids and its own.
func family([]string) {
	parent := exec.Command("sh", "-c", "sleep 60 >/dev/null 2>&1 & echo $!")
	parent.SysProcAttr = &syscall.SysProcAttr{Setsid: runtime.GOOS == "linux"} // macOS loses a daemon
	orphan, err := parent.Output()
	if err != nil {
		panic(err)
	}
	fmt.Println("pids", os.Getpid(), sleeper(nil).Process.Pid,
		sleeper(&syscall.SysProcAttr{Setpgid: true}).Process.Pid,
		sleeper(&syscall.SysProcAttr{Setsid: true}).Process.Pid, strings.TrimSpace(string(orphan)))
	<-time.After(time.Minute) // it is killed long before
}

// familyHarness starts a family, pauses it, prints its pids and waits to be killed.
func familyHarness([]string) {
	p, err := real.NewWorld(context.Background()).Start(belowSubreaper("family", os.Args[0]))
	if err != nil {
		panic(err)
	}
	m, err := p.WaitLine(context.Background(), pidsLine)
	if err != nil {
		panic(err)
	}
	if err := p.Stop(); err != nil {
		panic(err)
	}
	fmt.Println(m[0])
	<-time.After(time.Minute) // it is killed long before
}

// adapter listens on a port and has a child. After SIGTERM it answers one more connection, and only
// then ends its child.
func adapter(args []string) {
	asked := make(chan os.Signal, 1)
	signal.Notify(asked, syscall.SIGTERM)
	child := sleeper(nil)
	l, err := net.Listen("tcp", "127.0.0.1:"+args[0])
	if err != nil {
		panic(err)
	}
	fmt.Println("listening on http://" + l.Addr().String())
	<-asked
	fmt.Println("draining")
	l.Accept()
	child.Process.Kill()
	fmt.Println("child:", child.Wait())
}

var pidsLine = regexp.MustCompile(`pids (.*)`)

func pidsOf(t *testing.T, p *real.Process) (pids []int) {
	m, err := p.WaitLine(within(t, 10*time.Second), pidsLine)
	require.NoError(t, err)
	for word := range strings.FieldsSeq(m[1]) {
		pid, err := strconv.Atoi(word)
		require.NoError(t, err)
		pids = append(pids, pid)
	}
	require.Len(t, pids, 5)
	return pids
}

func paused(pid int) bool {
	state, _ := exec.Command("ps", "-o", "stat=", "-p", strconv.Itoa(pid)).Output()
	return strings.HasPrefix(strings.TrimSpace(string(state)), "T")
}

func TestTheWorkBehindAWrapperCounts(t *testing.T) {
	if _, err := os.Stat("/proc/self/schedstat"); err != nil {
		t.Skip("needs Linux, which says how long a thread has run")
	}
	p := start(t, newWorld(t), belowSubreaper("wrapper", "sh", "-c", "while :; do :; done & wait"))
	assert.Eventually(t, func() bool { return p.Turns().Ran > 100*time.Millisecond }, 10*time.Second, 10*time.Millisecond)
}

func TestPauseAndKillReachAllDescendantsAndNobodyElse(t *testing.T) {
	w := newWorld(t)
	p, neighbour := start(t, w, belowSubreaper("family", os.Args[0])), start(t, w, belowSubreaper("family", os.Args[0]))
	pids, others := pidsOf(t, p), pidsOf(t, neighbour)
	require.Equal(t, pids[0], p.Pid())

	require.NoError(t, p.Stop())
	for i := range pids {
		assert.Eventually(t, func() bool { return paused(pids[i]) }, 10*time.Second, time.Millisecond, "process %d", i)
		assert.False(t, paused(others[i]), "the neighbour's process %d", i)
	}
	require.NoError(t, p.Continue())
	for i := range pids {
		assert.False(t, paused(pids[i]), "process %d", i)
	}
	require.Equal(t, "killed by SIGKILL", p.Kill().String())
	for i := range pids {
		assert.ErrorIs(t, syscall.Kill(pids[i], 0), syscall.ESRCH, "not even a zombie is left of process %d", i)
		assert.False(t, gone(others[i]), "the neighbour's process %d", i)
	}
}

func TestAProgramEndsWithItsFirstProcess(t *testing.T) {
	p := start(t, newWorld(t), belowSubreaper("script", "sh", "-c", "sleep 60 & echo $!; exit 7"))
	exit, err := p.Wait(within(t, 10*time.Second))
	require.NoError(t, err)
	require.Equal(t, real.Exit{Code: 7}, exit)
	child, err := strconv.Atoi(strings.TrimSpace(p.Stdout()))
	require.NoError(t, err)
	require.True(t, gone(child))
}

func TestAProgramGetsItsOwnGOMAXPROCSAndNotTheSubreapers(t *testing.T) {
	for setting, want := range map[string]string{"": "unset unset\n", "3": "3 unset\n"} {
		t.Setenv("GOMAXPROCS", setting)
		p := start(t, newWorld(t), belowSubreaper("script", "sh", "-c", "echo ${GOMAXPROCS-unset} ${ZEYRHO_GOMAXPROCS-unset}"))
		require.Equal(t, real.Exit{}, p.Exit())
		assert.Equal(t, want, p.Stdout())
	}
}

func TestNoDescendantOutlivesAHarnessThatIsKilled(t *testing.T) {
	harness := start(t, newWorld(t), helper("family harness"))
	pids := pidsOf(t, harness)
	harness.Kill()
	for i, pid := range pids {
		assert.Eventually(t, func() bool { return gone(pid) }, 10*time.Second, time.Millisecond, "process %d", i)
	}
}

func TestSIGTERMGoesToTheProcessThatListens(t *testing.T) {
	for name, script := range map[string]string{
		"alone":                        `exec "$0" "$1"`,
		"behind a script":              `"$0" "$1"; true`,
		"in a pipeline":                `"$0" "$1" | cat`,
		"behind a script with a trap":  `trap true TERM; "$0" "$1"; true`,
		"behind a script that lingers": `"$0" "$1"; sleep 60`,
	} {
		t.Run(name, func(t *testing.T) {
			reserved := netip.MustParseAddrPort(labtest.FreeAddress(t))
			port := int(reserved.Port())
			spec := belowSubreaper("adapter", "sh", "-c", script, os.Args[0], strconv.Itoa(port))
			spec.Port = port
			p := start(t, newWorld(t), spec)
			ctx := within(t, 20*time.Second)
			addr, err := p.Listening(ctx)
			require.NoError(t, err)

			require.NoError(t, p.Terminate())
			_, err = p.WaitLine(ctx, regexp.MustCompile("draining"))
			require.NoError(t, err)
			last, err := net.Dial("tcp", addr)
			require.NoError(t, err)
			defer last.Close()
			_, err = p.Wait(ctx)
			require.NoError(t, err)
			require.Contains(t, p.Stdout(), "child: signal: killed", "the adapter ends its child, not the harness")
		})
	}
}

func TestAProgramThatCannotStartSaysWhy(t *testing.T) {
	for text, want := range map[string]string{
		"#!/bin/sh\r\ntrue\r\n":  "ends in a carriage return",
		"#!/no/such/shell\ntrue": `names "/no/such/shell", which cannot be started`,
		"true\n":                 "its first line must name an interpreter",
	} {
		script := filepath.Join(t.TempDir(), "start.sh")
		require.NoError(t, os.WriteFile(script, []byte(text), 0o755))
		p := start(t, newWorld(t), belowSubreaper("script", script))
		assert.Equal(t, real.Exit{Code: 127}, p.Exit())
		assert.Contains(t, p.Stderr(), want)
	}
}

func TestNoProxyComesBetweenPrograms(t *testing.T) {
	for theirs, want := range map[string]string{
		"":         "127.0.0.1,localhost,::1",
		".example": "127.0.0.1,localhost,::1,.example",
		"*":        "*",
	} {
		t.Setenv("no_proxy", "")
		t.Setenv("NO_PROXY", theirs)
		p := start(t, newWorld(t), belowSubreaper("", "sh", "-c", `echo "$no_proxy $NO_PROXY"`))
		p.Exit()
		assert.Equal(t, want+" "+want+"\n", p.Stdout())
	}
}
