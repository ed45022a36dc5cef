package rig

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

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
