package host_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/host"
	"zeyrho/steps/07-failover/store"
)

// handClock is an Env whose time passes only when a test says so.
type handClock struct {
	node.Env
	passed atomic.Int64
}

func (c *handClock) Now() time.Duration { return time.Hour + time.Duration(c.passed.Load()) }

// runWithLease leaves on d the only voter of a cluster, which has run with a lease of 9 s.
func runWithLease(t *testing.T, env node.Env, d disk.Disk) {
	n, err := store.Open(store.Config{Self: 1, Timeout: 10 * time.Second, Lease: 9 * time.Second, New: &machine.Settings{}}, env, d)
	require.NoError(t, err)
	n.Handle(nil)
	require.NoError(t, n.Sync())
	require.NoError(t, n.Close())
}

func TestANodeThatWaitsForALeaseSaysWhyAndForHowLong(t *testing.T) {
	logFile, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer logFile.Close()

	var clock handClock
	step := (&host.Options{OpenStore: store.Open}).Step("test", "", 0)
	open := step.Open
	step.Open = func(h *host05.Host) error {
		clock.Env = h.World.Env
		h.World.Env = &clock
		h.Log = slog.New(slog.NewTextHandler(logFile, nil))
		runWithLease(t, &clock, h.World.Disk)
		return open(h)
	}
	o, err := labtest.Open(t, step.Program("test"), "")
	require.NoError(t, err)

	statusAfter := func(d time.Duration) (status map[string]any) {
		const tick = 100 * time.Millisecond
		for range d / tick {
			clock.passed.Add(int64(tick))
			status = labtest.Status(t, o) // takes a turn
		}
		return status
	}

	status := statusAfter(4 * time.Second)
	require.Regexp(t, `read lease.*until 10s after its start`, status["alarm"])
	require.Regexp(t, `read lease.*\(6s to go\)`, status["leaderless"])

	status = statusAfter(7 * time.Second)
	require.Equal(t, "leader", status["role"])
	require.Empty(t, status["alarm"])

	log, err := os.ReadFile(logFile.Name())
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(log), "read lease"), "%s", log)
	require.NotContains(t, string(log), "force-new-cluster")
}
