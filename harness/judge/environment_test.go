package judge

import (
	"net"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
)

// These tests are for what differs between readers' machines.

// The test plays a build daemon: it listens wherever the command asks it to.
func TestAServerThatTheHarnessCannotKillGetsNoVerdict(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, syscall.Mkfifo(filepath.Join(dir, "asked"), 0o600))
	asked, err := os.OpenFile(filepath.Join(dir, "asked"), os.O_RDWR, 0)
	require.NoError(t, err)
	defer asked.Close()
	go func() {
		for port := make([]byte, 16); ; {
			n, err := asked.Read(port)
			if err != nil {
				return
			}
			if l, err := net.Listen("tcp", "127.0.0.1:"+string(port[:n])); err == nil {
				defer l.Close()
				go http.Serve(l, http.NotFoundHandler())
			}
		}
	}()
	requireVerdict(t, cmdline.ExitInconclusive, "can neither kill nor pause it", "-scenario", "kill", "-in", dir, "--", "sh", "-c", `printf $PORT >asked; exec sleep 60`)
}

func TestAScriptWithoutTheRunBitIsCalledThat(t *testing.T) {
	script := filepath.Join(t.TempDir(), "start.sh")
	require.NoError(t, os.WriteFile(script, []byte("#!/bin/sh\n"), 0o644))
	requireVerdict(t, cmdline.ExitUsage, "chmod +x "+script, "--", script)
	requireVerdict(t, cmdline.ExitUsage, "there is no program", "--", "./stop.sh")
}
