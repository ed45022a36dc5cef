package raftrules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnElectionStormIsTheOnlyLine(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 7, func(r *raft) { r.timeout = time.Millisecond })
	require.NoError(t, err)
	require.Len(t, results, 1)
	assert.Equal(t, givesVotersTime, results[0].Name)
	assert.Contains(t, results[0].Observed, "elections within")
}
