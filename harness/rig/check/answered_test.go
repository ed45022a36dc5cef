package check_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestWhereNothingIsBrokenEverythingIsAnswered(t *testing.T) {
	checker := check.Answered("warm-up", check.Quiet)
	h := func(phase string, o history.Outcome) *history.History {
		return &history.History{Ops: []history.Op{{Client: 3, Phase: phase, Kind: history.Put, Key: "k", Call: 1e9, Outcome: o, Error: "no room"}}}
	}
	assert.Equal(t, check.Pass, checker(h("warm-up", history.OK)).Verdict)
	assert.Equal(t, check.Pass, checker(h("faults", history.Unknown)).Verdict)
	f := checker(h(check.Quiet, history.Fail))
	assert.Equal(t, check.Violation, f.Verdict)
	assert.Equal(t, `no fault was active in the phase "quiet", but a put of "k" by client 3 at 1.000s failed: no room`, f.Reason)
	assert.Contains(t, checker(h("warm-up", history.Unknown)).Reason, "had an unknown outcome: no room")
}

func TestAnOperationThatTheHarnessCutShortBreaksNoPromise(t *testing.T) {
	op := history.Op{Kind: history.Put, Key: "a", Phase: "warm-up", Outcome: history.Unknown, Error: check.CutShort}
	require.Equal(t, check.Pass, check.Answered("warm-up")(&history.History{Ops: []history.Op{op}}).Verdict)
}
