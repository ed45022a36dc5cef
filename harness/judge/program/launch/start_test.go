package launch

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/program"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/ports"
	"zeyrho/harness/util/slow"
)

// These tests check that the launcher starts whatever the judge starts.

// The orders in which a node may open its two ports.
const (
	clientsFirst = "clients-first"
	quorumFirst  = "quorum-first"
)

// The test binary also stands in for a node.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "node" {
		serveNode(os.Args[2])
	}
	slow.Run(m)
}

// serveNode answers on each of its two ports with that port's name, and never returns.
func serveNode(order string) {
	open := func(name string) {
		l, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv(name))
		if err != nil {
			panic(err)
		}
		go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, name) }))
	}
	if order == clientsFirst {
		open("PORT")
		<-time.After(50 * time.Millisecond) // the gap in which the launcher must not decide
		open("PEER_PORT")
		select {}
	}

	open("PEER_PORT")
	for range time.Tick(20 * time.Millisecond) {
		if reachesAPeer() {
			break
		}
	}
	open("PORT")
	select {}
}

func reachesAPeer() bool {
	for peer := range strings.SplitSeq(os.Getenv("PEERS"), ",") {
		if _, addr, _ := strings.Cut(peer, "="); answerAt(addr) == "PEER_PORT" {
			return true
		}
	}
	return false
}

// answerAt returns what the server at addr answers, or "" if it does not.
func answerAt(addr string) string {
	client := http.Client{Timeout: time.Second}
	resp, err := client.Get("http://" + addr)
	if err != nil {
		return ""
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return string(body)
}

// freePorts returns the first of n ports in a row. They lie between those that package ports hands out
// and those that the system does.
func freePorts(t *testing.T, n int) int {
	free := 0
	for port := 30_000 + os.Getpid()%200*10; port < 32_700; port++ {
		if free++; !ports.IsFree(port) {
			free = 0
		} else if free == n {
			return port - n + 1
		}
	}
	require.FailNow(t, "there are no free ports")
	return 0
}

func nodeCommand(t *testing.T, order string) []string {
	self, err := os.Executable()
	require.NoError(t, err)
	return []string{self, "node", order}
}

func TestANodeMayOpenItsPortsInEitherOrder(t *testing.T) {
	for _, order := range []string{clientsFirst, quorumFirst} {
		t.Run(order, func(t *testing.T) {
			sh := &shell{ctx: t.Context(), world: real.NewWorld(t.Context()), out: io.Discard, dir: t.TempDir()}
			defer sh.world.Close()
			sh.program = program.New(program.Config{Command: nodeCommand(t, order), FirstStart: 20 * time.Second})
			require.NoError(t, sh.setUpMembers(freePorts(t, 7)))

			for _, n := range sh.nodes[:3] {
				assert.Equal(t, "PEER_PORT", answerAt(n.link.Addr()), "where the peers of %s reach it", n.Name)
				assert.True(t, poll.Until(t.Context(), 10*time.Second, func() bool { return curl.Accepts(n.addr()) }), n.Name)
			}
		})
	}
}

func TestAScriptRunsAsItsAuthorMeantIt(t *testing.T) {
	start := fmt.Sprint("PEER_PORT=0 exec ", describe.Word(nodeCommand(t, clientsFirst)[0]), " node ", clientsFirst)
	for name, script := range map[string]string{
		"bash": "#!/bin/bash\nset -euo pipefail\nwords=(a b)\nsource /dev/null\n" + start + "\n",
		"CRLF": "#!/bin/sh\r\nset -e\r\n" + start + "\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath("bash"); err != nil && name == "bash" {
				t.Skip("this machine has no bash")
			}
			dir := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(dir, "start.sh"), []byte(script), 0o644))
			args := []string{"-part", "shards", "-port", fmt.Sprint(freePorts(t, 4)), "-in", dir, "--", "sh", "start.sh"}

			var said strings.Builder
			_, err := run(t.Context(), args, nil, strings.NewReader("status\n"), &said)
			require.NoError(t, err)
			assert.Regexp(t, `(?m)^map .*running`, said.String())
		})
	}
}
