package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestAStallThatOutlastsItsPlotGetsThePlotsHint(t *testing.T) {
	test, _ := findTest(t, "follower-returns")
	hintAfter := func(waiters ...string) string {
		h := history.History{Events: []history.Event{{Kind: history.Fault}}}
		for _, checker := range waiters {
			h.Events = append(h.Events, history.Event{Kind: history.Broken, Node: checker, Late: true})
		}
		return hintForStallAtFault(test.Test, check.Finding{Checker: fixture.Checker}, h)
	}
	assert.Contains(t, hintAfter(cause.CatchUpChecker, fixture.Checker), "where a follower's log ends")
	assert.Empty(t, hintAfter(fixture.Checker), "the follower did catch up")
}
