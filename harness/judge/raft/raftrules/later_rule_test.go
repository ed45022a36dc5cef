package raftrules

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAMissingRouteBlamesNoRule(t *testing.T) {
	t.Parallel()
	for status, missing := range map[int]bool{404: true, 405: true, 501: true, 500: false} {
		refuses := answerAppends(func(_ *raft, w http.ResponseWriter) { w.WriteHeader(status) })
		results := []Result{askOne(t, "a follower keeps what it acknowledges", refuses), {Verdict: Broken, sentence: "Another rule."}}
		pointToLaterRule(results)
		assert.Equal(t, missing, results[0].Rule == hintMissingRoute, "%d: %s", status, results[0].Rule)
	}
}

func TestALaterRuleIsACauseOnlyIfItHasSeenMoreThanACrash(t *testing.T) {
	crash := Result{Verdict: Broken, sentence: "One rule.", failureUnrelated: true}
	onlyCrashes := []Result{crash, crash}
	pointToLaterRule(onlyCrashes)
	assert.NotContains(t, onlyCrashes[0].Rule, "cause")

	withBreach := []Result{crash, crash, {Verdict: Broken, sentence: "Another rule."}}
	pointToLaterRule(withBreach)
	assert.Contains(t, withBreach[0].Rule, "may be the cause instead: Another rule.")
}
