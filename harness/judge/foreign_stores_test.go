package judge

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
)

// tryPython runs try on a Python program, and requires an exit status.
func tryPython(t *testing.T, status int, flags, program string, args ...string) (said string) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs python3")
	}
	file := filepath.Join(t.TempDir(), "store.py")
	require.NoError(t, os.WriteFile(file, []byte(program), 0o644))
	return requireStatus(t, status, slices.Concat(strings.Fields(flags), []string{"--", "python3", file}, args)...)
}

// scriptedServer is a server that runs its argument for each request.
const scriptedServer = `
import os, socket, sys
listener = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
while True:
    with listener.accept()[0] as c:
        try:
            if b"/kv/seats" in c.recv(4096): exec(sys.argv[1])
        except OSError: pass
`

func TestWhatAStoreSaysIsShortAndStaysText(t *testing.T) {
	t.Parallel()
	for want, answer := range map[string]string{
		"more than 16 MiB":    `c.sendall(b"HTTP/1.1 200 OK\r\n\r\n"); [c.sendall(b"x" * 2**20) for _ in range(40)]`,
		`200 \x1b[2Jxxx`:      `c.sendall(b"HTTP/1.1 200 \x1b[2J" + b"x" * 99999 + b"\r\n\r\n")`,
		`ETag: \u009b2Jxxx`:   `c.sendall(b"HTTP/1.1 200 OK\r\nETag: \xc2\x9b2J" + b"x" * 99999 + b"\r\n\r\n")`,
		"malformed HTTP":      `c.sendall(b"x" * 99999 + b"\r\n\r\n")`,
		`red \x1b]0;title\ax`: `print("\x1b[31mred\x1b[0m \x1b]0;title\a" + "x" * 9999)`,
	} {
		t.Run(want, func(t *testing.T) {
			said := tryPython(t, cmdline.ExitViolation, "-scenario hello", scriptedServer, answer)
			assert.Contains(t, said, want)
			assert.Less(t, len(said), 3000)
			assert.False(t, strings.ContainsAny(said, "\x1b\a\r\u009b"), "%q", said)
		})
	}
}

// It is not parallel: a process that another test forks could hold the new script open, and then it cannot be run.
func TestAScriptThatCannotStartEndsTheRun(t *testing.T) {
	script := filepath.Join(t.TempDir(), "start.sh")
	require.NoError(t, os.WriteFile(script, []byte("#!/bin/sh\r\ntrue\r\n"), 0o755))
	said := requireStatus(t, cmdline.ExitViolation, "--", script)
	assert.Equal(t, 1, strings.Count(said, "carriage return"), "%s", said)
}

func builtStep(t *testing.T, step string) string {
	pkg := filepath.Join("steps", step)
	built, err := real.Builder{Root: repository(t)}.Build(t.Context(), pkg)
	require.NoError(t, err)
	return built[pkg]
}

func TestAStoreBehindAScriptMayDrain(t *testing.T) {
	t.Parallel()
	program := builtStep(t, "04-journal")
	script := strings.TrimPrefix(stepScripts["04-journal"], "exec ") + " >>store.log 2>&1; true"
	requireStatus(t, cmdline.ExitOK, "-scenario", "rolling-restart", "-in", t.TempDir(), "--", "sh", "-c", script, program)
}

// listensLate runs a node of step 07, and relays PORT to it only once that node knows a leader.
const listensLate = `
import http.client, os, socket, subprocess, sys, threading, time
env = os.environ
data = env["DIR"] + "/data"
new = ["-new"] if env["ID"] == "1" and not os.path.exists(data) else []
node = subprocess.Popen([sys.argv[1], "-serve", "-listen", "127.0.0.1:0", "-peer-listen", "127.0.0.1:" + env["PEER_PORT"],
    "-advertise", "http://127.0.0.1:" + env["PORT"], "-id", env["ID"], "-peers", env["PEERS"], "-dir", data] + new, stdout=subprocess.PIPE, text=True)
port = next(int(line.split("127.0.0.1:")[1].split()[0]) for line in node.stdout if "listening on" in line)

def knows_leader():
    c = http.client.HTTPConnection("127.0.0.1", port)
    c.request("GET", "/kv?limit=1")
    return c.getresponse().status in (200, 307)

def carry(source, sink):
    try:
        while data := source.recv(65536): sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)
    except OSError: pass

while not knows_leader(): time.sleep(0.05)
listener = socket.create_server(("127.0.0.1", int(env["PORT"])))
while True:
    ends = listener.accept()[0], socket.create_connection(("127.0.0.1", port))
    for way in ends, ends[::-1]: threading.Thread(target=carry, args=way).start()
`

func TestANodeMayWaitForAMajorityBeforeItListens(t *testing.T) {
	skipUnlessFull(t, "a quarter of a minute")
	tryPython(t, cmdline.ExitOK, "-cluster -scenario all-die", listensLate, builtStep(t, "07-failover"))
}
