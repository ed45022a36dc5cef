package host_test

import (
	"flag"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/host"
	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/05-replication/replication"
	store05 "zeyrho/steps/05-replication/store"
	store06 "zeyrho/steps/06-catchup/store"
	store07 "zeyrho/steps/07-failover/store"
	store08 "zeyrho/steps/08-transactions/store"
)

func stepOf(open func(*host.Flags, host.World) (host.Part, error)) host.Step {
	return host.Step{Name: "test", Flags: func(*flag.FlagSet, *host.Flags) {}, Open: open}
}

func open05(f *host.Flags, w host.World) (host.Part, error) {
	n, err := store05.Open(store05.Config{Self: f.ID, Replication: replication.Config{New: f.Settings()}}, w, w.Disk)
	if err != nil {
		return host.Part{}, err
	}
	return host.Part{Node: &n.Node, Replication: n.Replication}, nil
}

func open06(f *host.Flags, w host.World) (host.Part, error) {
	n, err := store06.Open(store06.Config{Self: f.ID, Replication: replication.Config{New: f.Settings()}}, w, w.Disk)
	if err != nil {
		return host.Part{}, err
	}
	return host.Part{Node: &n.Node, Replication: n.Catchup.Replication, Catchup: n.Catchup}, nil
}

func TestEachKindOfNodeGetsTheServerOfItsStep(t *testing.T) {
	for name, c := range map[string]struct {
		step    host.Step
		args    string
		field   string // a field of its status
		members int    // the answer to GET /members
	}{
		"05":            {stepOf(open05), "-new", "committed", http.StatusNotFound},
		"06":            {stepOf(open06), "-new", "learners", http.StatusMethodNotAllowed},
		"07":            {host.Failover("test", "", 0, store07.Open), "-new", "members", http.StatusOK},
		"08":            {host.Failover("test", "", 0, store08.Open), "-new", "prepared", http.StatusOK},
		"control plane": {host.Failover("test", "", 0, store07.Open), "-failover controlplane -id 4", "note", http.StatusNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			o, err := labtest.Open(t, c.step.Program(), c.args)
			require.NoError(t, err)
			require.Eventually(t, func() bool { return o.Status()[c.field] != nil }, 10*time.Second, time.Millisecond)
			status, _ := labtest.Ask(o, "GET", "/members", "")
			require.Equal(t, c.members, status)
		})
	}
}
