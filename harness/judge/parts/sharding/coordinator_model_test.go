package sharding

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnUnknownTransactionMayHappenUntilItsSessionGoesOn(t *testing.T) {
	for status, mayHappen := range map[int]bool{http.StatusOK: false, http.StatusServiceUnavailable: true} {
		next := &clientTxn{writes: map[int]string{1: "next"}}
		old := &clientTxn{writes: map[int]string{0: "old"}, later: []*clientTxn{next}}
		m := newTrialStates()
		m.add(old)
		m.add(next)
		m.noteSent(old)
		require.True(t, m.noteAnswer(old, http.StatusInternalServerError))
		m.noteSent(next)
		require.True(t, m.noteAnswer(next, status))

		require.True(t, m.noteRead(0, absent))
		assert.Equal(t, mayHappen, m.noteRead(0, "old"), "after %d", status)
	}
}
