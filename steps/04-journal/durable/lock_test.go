package durable

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/locktest"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
)

// Commit's side of the lock has a story.
func TestEachReaderTakesTheLock(t *testing.T) {
	d, err := disk.OpenDir(t.TempDir())
	require.NoError(t, err)
	e, err := OpenEngine(d, Config{})
	require.NoError(t, err)
	defer e.Close()
	takesIt := func(method string, call func()) {
		t.Run(method, func(t *testing.T) { locktest.Takes(t, &e.mu, call) })
	}
	takesIt("Get", func() { e.Get("seat") })
	takesIt("Scan", func() { e.Scan(kv.Range{}) })
	takesIt("Answer", func() { e.Answer(session.Identity{}) })
	takesIt("Stats", func() { e.Stats() })
}
