package host

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/04-journal/machine"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/07-failover/store"
)

func TestANodeThatWaitsForALeaseSaysWhyAndForHowLong(t *testing.T) {
	config := store.Config{Self: 1, Timeout: 10 * time.Second, Lease: 9 * time.Second, New: &machine.Settings{}}
	var log strings.Builder
	var w *watch
	world := script.New(1, script.Recipe{Open: func(m *script.Member, _ bool) (*script.Node, error) {
		n, err := store.Open(config, m, m.Disk)
		require.NoError(t, err)
		w = &watch{node: n, log: slog.New(slog.NewTextHandler(&log, nil)), startedAt: n.Now}
		n.Modules = append(n.Modules, w)
		return &script.Node{Node: &n.Node, Replication: n.Catchup.Replication}, nil
	}})
	statusAfter := func(d time.Duration) host05.Status {
		for end := world.Now + d; world.Now < end; {
			world.Pass(50 * time.Millisecond)
		}
		s := host05.Status{}
		memberStatus(w.node, w)(s)
		return s
	}
	require.NoError(t, world.StartAll())
	statusAfter(time.Second)

	config = store.Config{Self: 1}
	world.Stop(world.Members[0], script.Kept)
	require.NoError(t, world.Start(world.Members[0], false))

	status := statusAfter(4 * time.Second)
	require.Regexp(t, `read lease.*until 10s after its start`, status["alarm"])
	require.Regexp(t, `read lease.*\(6s to go\)`, status["leaderless"])

	require.Empty(t, statusAfter(7 * time.Second)["alarm"])
	require.True(t, w.node.Leads)
	require.Equal(t, 1, strings.Count(log.String(), "read lease"), log.String())
	require.NotContains(t, log.String(), "force-new-cluster")
}
