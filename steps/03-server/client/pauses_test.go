package client_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/client"
)

// pauses lets fifty clients fail six times each. It returns each client's first and fifth backoff.
func pauses(t *testing.T) (first, fifth []time.Duration) {
	for range 50 {
		var tries []time.Time
		refuse := func(context.Context, string, string) (net.Conn, error) {
			tries = append(tries, time.Now())
			return nil, errors.New("connection refused")
		}
		c, err := client.New(address, client.Config{Attempts: 6, Dial: refuse})
		require.NoError(t, err)
		_, err = c.Get(t.Context(), "k")
		require.Error(t, err)
		require.Equal(t, 6, len(tries), "the number of tries with Attempts: 6")
		first = append(first, tries[1].Sub(tries[0]))
		fifth = append(fifth, tries[5].Sub(tries[4]))
	}
	return first, fifth
}

func TestPausesDifferFromClientToClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, fifth := pauses(t)
		require.True(t, slices.Min(fifth) < slices.Max(fifth), "fifty clients all wait exactly %v, so they come back together", fifth[0])
	})
}

func TestPausesGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, fifth := pauses(t)
		require.Greater(t, slices.Max(fifth), 2*slices.Max(first), "the longest fifth pause must be more than twice the longest first pause")
	})
}
