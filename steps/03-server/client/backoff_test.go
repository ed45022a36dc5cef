package client_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/client"
)

func TestPausesStayBelowMaxBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tries []time.Time
		refuse := func(context.Context, string, string) (net.Conn, error) {
			tries = append(tries, time.Now())
			return nil, errors.New("connection refused")
		}
		const most = 100 * time.Millisecond
		c, err := client.New(address, client.Config{Attempts: 15, MaxBackoff: most, Timeout: time.Hour, Dial: refuse})
		require.NoError(t, err)
		_, err = c.Get(t.Context(), "k")
		require.Error(t, err)

		require.Greater(t, len(tries), 1, "a refused connection is worth another try")
		for i := 1; i < len(tries); i++ {
			if pause := tries[i].Sub(tries[i-1]); pause > most {
				t.Fatalf("MaxBackoff is %v, and no server has asked for more. But the pause after try %d is %v.", most, i, pause)
			}
		}
	})
}

func TestATryThatNeedsNoPauseFollowsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, s := newNetwork(), &fated{row: []fate{fateForgotten, fateDone}}
		pretend(t, n, s.serve)
		began := time.Now()
		_, err := dial(t, n, client.Config{}).Do(t.Context(), put("k", "v"))
		require.NoError(t, err, "the session is forgotten and no earlier copy went out, so the write must go on in a new session")
		if took := time.Since(began); took > 0 {
			t.Fatalf("A write only needed a new session. That is an again with now set, but the client paused for %v.", took)
		}
	})
}

func TestSessionsThatAreAlwaysForgottenEndInAnErrorWithAReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, s := newNetwork(), &fated{row: slices.Repeat([]fate{fateForgotten}, 3)}
		pretend(t, n, s.serve)
		_, err := dial(t, n, client.Config{Attempts: 3}).Do(t.Context(), put("k", "v"))
		require.Error(t, err, "the server has forgotten every session, so the write was not carried out")
		if strings.Contains(err.Error(), "<nil>") {
			t.Fatalf("The server forgets every session, and the caller is told %q. Put the reason into the err of your again.", err)
		}
	})
}
