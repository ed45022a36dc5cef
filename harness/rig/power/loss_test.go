//go:build linux

package power

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cause"
)

// The judge chooses its hint by the cause of a loss.
func TestEveryKindOfLossHasItsCause(t *testing.T) {
	long := strings.Repeat("x", 600)
	for _, c := range []struct {
		how                 Ending
		script, cause, text string
	}{
		{WritesLost, "append a xy", cause.LostWrites, "a has lost its last 2 bytes"},
		{WritesLost, "patch a x", cause.LostWrites, "a has lost its changes"},
		{WritesLost, "overwrite a x", cause.LostByRewrite, "a is empty: it was overwritten"},
		{WritesLost, "append b x; sync .", cause.LostContents, "b is empty: its name reached the disk"},
		{WritesLost, "append b xy; rename b a; sync .", cause.LostContents, "a is empty: its name reached the disk, but its 2 bytes"},
		{WritesLost, "append b x; sync b", cause.LostName, "b is gone"},
		{WritesLost, "remove a", cause.LostRemoval, "a is back"},
		{WritesLost, "append b x; sync b; rename b a", cause.LostName, "a is the earlier file"},
		{WritesLost, "append a.new x", cause.LostTemporary, "a.new is gone"},
		{WritesLost, "append a.tmp x", cause.LostTemporary, "a.tmp is gone"},
		{WritesLost, "append temp1 x", cause.LostTemporary, "temp1 is gone"},
		{WritesTorn, "append a x", cause.LostWrites, "a has lost its last 1 bytes"},
		{WritesTorn, "append a wxyz", cause.LostPart, "a ends in a torn write: it has 2 of the 4 bytes"},
		{WritesBlank, "append a wxyz", cause.LostPart, "a ends in 4 zeros"},
		{WritesHoled, "append a " + long, cause.LostPart, "a has 509 zeros from byte 3 on"},
	} {
		t.Run(c.text, func(t *testing.T) {
			s, dir := newSupply(t, nil)
			runScript(t, s, dir, c.script)
			s.EndWith(c.how)
			requireLoss(t, s, c.cause, c.text)
		})
	}
}

// requireLoss makes the power fail and requires that exactly one file loses something.
func requireLoss(t *testing.T, s *Supply, wantCause, wantText string) {
	t.Helper()
	losses := cutPower(t, s)
	require.Len(t, losses, 1)
	assert.Equal(t, wantCause, losses[0].Cause)
	assert.Contains(t, losses[0].Text, wantText)
}

func TestALossFromBeforeARestartHasACauseOfItsOwn(t *testing.T) {
	for after, want := range map[string]string{"sync .": cause.LostInherited, "sync a; append a y": cause.LostWrites} {
		s, dir := newSupply(t, nil)
		runScript(t, s, dir, "append a x")
		s.EndWith(PowerStaysOn)
		losses := cutPower(t, s)
		require.Empty(t, losses)

		s, err := New(dir, nil)
		require.NoError(t, err)
		runScript(t, s, dir, after)
		requireLoss(t, s, want, "a has lost")
	}
}

func TestAFileThatTheProgramLeftEmptyHasLostNothing(t *testing.T) {
	s, dir := newSupply(t, nil)
	require.NoError(t, os.Truncate(filepath.Join(dir, "a"), 0))
	losses := cutPower(t, s)
	assert.Empty(t, losses)
}

func TestReservedSpaceIsNotTorn(t *testing.T) {
	s, dir := newSupply(t, nil)
	require.NoError(t, os.Truncate(filepath.Join(dir, "a"), 3*pageSize))
	s.EndWith(WritesTorn)
	requireLoss(t, s, cause.LostWrites, "a has lost its last")
}

func TestTheSyncOfADirectoryDoesNotCoverThoseBelowIt(t *testing.T) {
	s, dir := newSupply(t, nil)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "d"), 0o700))
	runScript(t, s, dir, "append d/b x; sync d/b; sync .")
	requireLoss(t, s, cause.LostName, "d/b is gone")
}

func TestADiskCanStallAtTheSyncOfADirectory(t *testing.T) {
	s, dir := newSupply(t, func() {})
	s.Stall(DirSync)
	assert.True(t, runScript(t, s, dir, "append b x; sync b"))
	assert.False(t, runScript(t, s, dir, "sync ."))
	assert.False(t, runScript(t, s, dir, "sync b"), "it stays stalled")
	requireLoss(t, s, cause.LostName, "b is gone")
}

func TestOnlySyncsInsideTheDirectoryAreCountedAndSlowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, dir := newSupply(t, func() {})
		s.SlowSyncs(time.Second)
		began := time.Now()
		runScript(t, s, dir, "sync a; sync .; append ../b x; sync ../b")
		assert.Equal(t, 2*time.Second, time.Since(began))

		s.Stall(NextSync)
		runScript(t, s, dir, "sync a")
		assert.Equal(t, 2, s.Syncs(), "a sync that never ends is not counted")
	})
}

func TestWritesThatSyncThemselvesAreAnnouncedOnce(t *testing.T) {
	s, dir := newSupply(t, nil)
	announced := 0
	s.OnSyncWrites = func() { announced++ }
	runScript(t, s, dir, "append a x; sync a")
	assert.Zero(t, announced)
	runScript(t, s, dir, "through a y; through a z")
	assert.Equal(t, 1, announced)
}
