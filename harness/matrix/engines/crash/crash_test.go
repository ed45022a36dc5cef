package crash_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/crash"
	"zeyrho/harness/rig/check"
)

func run(t *testing.T, o crash.Options) *crash.Report {
	r, err := crash.Run(o)
	require.NoError(t, err)
	return r
}

func TestAStoreKeepsWhatItsPolicyPromises(t *testing.T) {
	for _, o := range []crash.Options{
		{What: "power", Sync: crash.Batchwise}, {What: "power", Sync: crash.Interval}, {What: "power", Sync: crash.Never},
		{What: "errors", Sync: crash.Batchwise}, {What: "errors", Sync: crash.Interval}, {What: "rot", Sync: crash.Batchwise},
	} {
		o.Seed = 5
		r := run(t, o)
		require.Equal(t, check.Pass, r.Verdict, "%+v: %s: %s\n%s", o, r.Checker, r.Reason, r.Narrative)
		require.Greater(t, r.States, 1000, "%+v", o)
	}
}

func TestTheSameSeedGivesTheSameToTheLetter(t *testing.T) {
	o := crash.Options{What: "power", Sync: crash.Never, Seed: 2}
	r := run(t, o)
	require.Equal(t, r, run(t, o))
	o.Seed++
	require.NotEqual(t, r.Hash, run(t, o).Hash, "another seed is another run")
}

// A disk that lies has the same effect as a store that does not sync. So this tests whether the
// harness would notice anything at all.
func TestALyingSyncLosesWhatWasAcknowledged(t *testing.T) {
	r := run(t, crash.Options{What: "lying-sync", Sync: crash.Batchwise, Seed: 3, Shrink: true})
	require.Equal(t, check.Violation, r.Verdict)
	require.Equal(t, "durability", r.Checker)
	require.Len(t, r.Plan.Requests, 1, "one write is enough to show it")
	require.Contains(t, r.Narrative, "reports success, but does nothing")
	require.Contains(t, r.Narrative, "=> "+r.Reason)
	require.Less(t, strings.Count(r.Narrative, "\n"), 20)

	text, err := json.Marshal(r.Plan)
	require.NoError(t, err)
	var p crash.Plan
	require.NoError(t, json.Unmarshal(text, &p))
	again, err := crash.Replay(p)
	require.NoError(t, err)
	require.Equal(t, r.Narrative, again.Narrative)
}

func TestALatePlanCrashesOnlyAfterAnAcknowledgedWrite(t *testing.T) {
	p := crash.Plan{What: "power", Sync: crash.Batchwise, Segment: 1000, Late: true, Requests: []crash.Request{{Do: "open"}}}
	r, err := crash.Replay(p)
	require.NoError(t, err)
	require.Zero(t, r.States, "nobody has written")

	p.Requests = append(p.Requests, crash.Request{Do: "put", Key: "k"})
	r, err = crash.Replay(p)
	require.NoError(t, err)
	require.Positive(t, r.States)
}

func TestWhatMakesNoSenseIsRefused(t *testing.T) {
	for o, why := range map[crash.Options]string{
		{What: "flood", Sync: crash.Batchwise}: "lying-sync",
		{What: "power", Sync: "sometimes"}:     "interval",
		{What: "rot", Sync: crash.Never}:       "must be batch",
	} {
		_, err := crash.Run(o)
		require.ErrorContains(t, err, why)
	}
	var empty crash.Plan
	require.NoError(t, json.Unmarshal([]byte(`{"what": "power", "sync": "batch", "batches": [{"requests": []}]}`), &empty))
	_, err := crash.Replay(empty)
	require.ErrorContains(t, err, "asks for nothing")
}
