package bench

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheRunSaysWhatDiskItMeasured(t *testing.T) {
	b := small(t)
	b.Dir = t.TempDir()
	assert.Empty(t, b.settings.FileSystem, "nothing is on a disk yet")
	assert.NotEqual(t, b.files(), b.files())
	s := b.settings
	assert.NotEmpty(t, s.FileSystem)
	assert.Positive(t, s.SyncMS)
	assert.Contains(t, s.String(), "files on "+s.FileSystem+", where an append with its fsync takes ")
	b.close()
	left, err := os.ReadDir(b.Dir)
	require.NoError(t, err)
	assert.Empty(t, left)
}

func TestADiskThatIsNotThereIsAnError(t *testing.T) {
	b := small(t)
	b.Dir = t.TempDir() + "/absent"
	var err error
	func() {
		defer catch(&err)
		b.files()
	}()
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestWritesThatShareASyncAreCounted(t *testing.T) {
	b := small(t)
	n := step04(syncing, "-batch", "1").with(4)(t.Context(), b).take(t.Context(), 20*time.Millisecond)
	assert.Equal(t, 1.0, n.WritesPerSync)
}
