package sharding

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/curl"
)

// emptyLab is for a script that starts no node.
type emptyLab struct{ testbed.Lab }

func (emptyLab) Requests() *curl.Log  { return nil }
func (emptyLab) Slack() time.Duration { return 0 }

func TestAnAnswerThatHasBeenJudgedStillEndsTheWaitForATrap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := testbed.New(t.Context(), emptyLab{}, 1)
		defer s.Close()
		tr := &trial{deployment: &deployment{relay: newRelay(s)}, model: newTrialStates()}
		sent := awaited{tr.newWrite(), askInBackground(func() testbed.Answer { return testbed.Answer{Status: http.StatusOK} })}
		tr.model.noteSent(sent.txn)
		tr.awaited = []awaited{sent}
		synctest.Wait()
		tr.noteAnswers()
		assert.Empty(t, tr.awaited)

		began := time.Now()
		assert.False(t, tr.awaitTrap(new(trap), sent))
		assert.Less(t, time.Since(began), usualTimeout)
	})
}
