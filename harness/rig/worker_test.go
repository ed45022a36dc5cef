package rig

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// withSlack is an adapter that can only tell its slack.
type withSlack struct {
	Adapter
	slack time.Duration
}

func (a withSlack) Slack() time.Duration { return a.slack }

func TestAnImpatientClientsTimeoutIsNotASetback(t *testing.T) {
	const slackAtStart = 900 * time.Millisecond
	for _, now := range []time.Duration{0, slackAtStart, 3 * slackAtStart} {
		w := &Worker{R: &Run{adapter: withSlack{slack: now}}, startSlack: slackAtStart, Impatient: true}
		assert.Greater(t, w.longWait(), w.Timeout()+slackAtStart, "with a slack of %v now", now)

		w.Impatient, w.R.job.Patience = false, OpTimeout
		assert.Less(t, w.longWait(), OpTimeout+min(now, slackAtStart), "a patient client's timeout is one")
	}
}

func TestARunGoesOnOnlyIfItsSetUpWasAcknowledged(t *testing.T) {
	for _, outcome := range []history.Outcome{history.OK, history.Fail, history.Unknown} {
		put := history.Op{Kind: history.Put, Key: "account"}
		put.Outcome = outcome
		wentOn := false
		out := Execute(t.Context(), unstartedJob(t, nil, func(r *Run) {
			r.worker(0).Require(put)
			wentOn = true
		}))
		assert.Equal(t, outcome == history.OK, wentOn, outcome)
		if !wentOn {
			finding := check.All(out.Findings)
			assert.Equal(t, check.Inconclusive, finding.Verdict)
			assert.Contains(t, finding.Reason, "not acknowledged")
		}
	}
}
