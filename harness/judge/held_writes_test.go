package judge

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
)

func TestTeethReachThePairsOfALeaderThatBatchesWrites(t *testing.T) {
	skipUnlessFull(t, "half a minute for each store")
	test, flags := findTest(t, "held-writes")
	for _, store := range []string{"writes-share-an-entry", "one-batch-at-a-time"} {
		t.Run(store, func(t *testing.T) {
			dir := t.TempDir()
			status, said := tryInto(t, dir, slices.Concat(flags, []string{"--"}, storeCommand(t, store))...)
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			assertEveryPairReached(t, dir, test.Test)
		})
	}
}

func TestTeethGiveNoTickForWritesThatWereNotSeen(t *testing.T) {
	skipUnlessFull(t, "a minute")
	_, flags := findTest(t, "held-writes")
	args := slices.Concat(flags, []string{"--"}, storeCommand(t, "a-batch-cannot-be-read"))
	requireVerdict(t, cmdline.ExitInconclusive, "pairs of conditions, and a ✓ needs more than half", args...)
}

func TestTeethSpareFollowersThatForwardWrites(t *testing.T) {
	skipUnlessFull(t, "twenty seconds for each store")
	test, flags := findTest(t, "held-writes")
	for _, store := range []string{"forwarding", "proxying"} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			status, said := tryInto(t, dir, slices.Concat(flags, []string{"--"}, storeCommand(t, store))...)
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			assertEveryPairReached(t, dir, test.Test)
			holdsForwarded := func(e history.Event) bool { return strings.Contains(e.Text, "the follower forwards") }
			assert.True(t, slices.ContainsFunc(eventsOf(readHistory(t, dir, test.Name), history.Fault), holdsForwarded))
		})
	}
}
