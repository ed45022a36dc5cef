package store_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/07-failover/store"
)

func TestAReadLeaseThatCouldOutlastItsLeaderIsRefused(t *testing.T) {
	open := func(by store.Failover, lease time.Duration) error {
		m := script.New(1, script.Recipe{}).Members[0]
		_, err := store.Open(store.Config{Self: m.ID, Failover: by, Timeout: time.Second, Lease: lease}, m, m.Disk)
		return err
	}

	require.NoError(t, open(store.ByElection, time.Second-1))
	require.ErrorContains(t, open(store.ByElection, time.Second), "shorter than the election timeout")
	require.ErrorContains(t, open(store.ByElection, -1), "cannot use a read lease")
	require.ErrorContains(t, open(store.ByControlPlane, 1), "a lease needs elections")
}
