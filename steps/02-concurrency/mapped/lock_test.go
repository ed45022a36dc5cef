//go:build unix

package mapped

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// This test is inside the package, because a Store cannot make flock fail without closing l.gone too.
func TestAFailedFlockGivesUpItsTurn(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "some.kv"))
	require.NoError(t, err)
	require.NoError(t, file.Close())
	l := newWriterLock(file)
	l.turn <- struct{}{}

	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if l.wait(ctx) == nil {
		t.Fatal("flock has failed, so this process does not have the lock. But wait returns nil.")
	}
	select {
	case l.turn <- struct{}{}:
	case <-time.After(10 * time.Second):
		t.Fatal("flock has failed, and the token is still in l.turn. No goroutine of this process can ever write again.")
	}
}
