package guard_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/harness/lab/script/scripttest"
	"zeyrho/steps/05-replication/node"
)

// The scripts in testdata are transcripts of the messages between nodes, like those of package
// replication, but with faulty disks.
func TestConversations(t *testing.T) { scripttest.Run(t, "testdata", cluster05.Begin) }

// started returns a cluster that has committed one write.
func started(t *testing.T, nodes, acks int) *script.World {
	w := cluster05.New(nodes, acks)
	require.NoError(t, w.StartAll())
	w.Settle()
	typeAll(t, w, "write n1 put k v")
	return w
}

// take takes the oldest message from one node to another off the network.
func take(t *testing.T, w *script.World, from, to node.ID) node.Message {
	m, ok := w.Take(from, to, false)
	require.True(t, ok, "no message from %v to %v", from, to)
	return m
}

// typeAll carries out the lines, which are separated by commas, and lets the nodes settle after each.
func typeAll(t *testing.T, w *script.World, lines string) {
	t.Helper()
	for line := range strings.SplitSeq(lines, ", ") {
		require.NoError(t, w.Do(script.Line{Words: strings.Fields(line)}), line)
		w.Settle()
	}
}

// startOn restarts m on a disk.
func startOn(t *testing.T, w *script.World, m *script.Member, d *script.Memory) {
	t.Helper()
	if m.Node != nil {
		w.Stop(m, script.Kept)
	}
	m.Disk = d
	require.NoError(t, w.Start(m, false))
}

// let advances the clock by a second, and delivers the messages that are sent meanwhile.
func let(w *script.World) {
	for range 20 {
		w.Pass(50 * time.Millisecond)
		w.Settle()
	}
}

// nextHeartbeat lets time pass until n1 speaks to n2, and takes that message from the network.
func nextHeartbeat(t *testing.T, w *script.World) node.Message {
	require.NoError(t, w.Do(script.Line{Words: strings.Fields("pass until n1 sends n2 AppendEntries")}))
	return take(t, w, 1, 2)
}
