package partition_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/twophase"
)

func TestTheRetryOfAPartThatWasLoggedAsJSONGetsItsFirstAnswer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const part = `{"id": "T", "do": "commit", "txn": {"if": {"alice": 0}, "put": {"alice": "90"}}}`
		s := unstarted(t, "")
		s.start(0, script.NewMemory())
		opened, err := s.latest.Write(t.Context(), machine.Request{OpenSession: true, Tag: 7})
		require.NoError(t, err)
		id := session.Identity{Session: opened.Session, Number: 1}
		first, err := s.latest.Write(t.Context(), machine.Request{Identity: id, Change: twophase.OldRecord([]byte(part))})
		require.NoError(t, err)

		retry, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.groups[0].At+"/part", strings.NewReader("\ufeff"+part))
		require.NoError(t, err)
		retry.Header.Set("Idempotency-Key", id.String())
		resp, err := memnet.Client().Transport.RoundTrip(retry)
		require.NoError(t, err)
		defer resp.Body.Close()
		require.Equal(t, 200, resp.StatusCode)
		require.Equal(t, fmt.Sprintf(`"%d"`, first.Result.Version), resp.Header.Get("ETag"))
	})
}
