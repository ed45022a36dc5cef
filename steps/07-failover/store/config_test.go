package store_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/store"
)

// newElector is the type of Config.NewElector.
type newElector = func(*store.Node) store.Elector

// plane is the control plane of these tests.
var (
	plane          = controlplane.Config{ID: 4}
	byControlPlane = controlplane.Agents(plane)
)

// electors has both kinds, by their names in -failover.
var electors = map[string]newElector{"election": nil, "controlplane": byControlPlane}

func TestAReadLeaseThatCouldOutlastItsLeaderIsRefused(t *testing.T) {
	open := func(by newElector, lease time.Duration) error {
		m := script.New(1, script.Recipe{}).Members[0]
		_, err := store.Open(store.Config{Self: m.ID, NewElector: by, Timeout: time.Second, Lease: lease}, m, m.Disk)
		return err
	}

	require.NoError(t, open(nil, time.Second-1))
	require.ErrorContains(t, open(nil, time.Second), "shorter than the election timeout")
	require.ErrorContains(t, open(nil, -1), "cannot use a read lease")
	require.ErrorContains(t, open(byControlPlane, 1), "a lease needs elections")
}
