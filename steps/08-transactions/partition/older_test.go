package partition_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// A coordinator that has not heard the primary's answer cancels in every group.
func TestCancelLeavesAPreparedTransactionAlone(t *testing.T) {
	t.Parallel()
	s := serve(t, "", "m")
	require.Equal(t, 200, s.part(1, `{"id": "T", "do": "promise", "home": "g0", "txn": {"put": {"zoe": "110"}}}`))
	require.Equal(t, 200, s.part(0, `{"id": "T", "do": "decide", "txn": {"put": {"alice": "90"}}}`))
	for group, why := range []string{"has committed", "is prepared"} {
		status, body, _ := s.ask(group, "POST /part", `{"id": "T", "do": "cancel"}`)
		require.Equal(t, 412, status, body)
		require.Contains(t, body, why)
	}
	require.Equal(t, []int{90, 110}, values(t, s, "alice", "zoe"))

	require.Equal(t, 200, s.part(1, `{"id": "U", "do": "cancel"}`))
	require.Equal(t, 412, s.part(1, `{"id": "U", "do": "promise", "home": "g0", "txn": {"put": {"zoe": "0"}}}`))
}
