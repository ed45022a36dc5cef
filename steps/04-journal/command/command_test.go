package command

import (
	"flag"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/04-journal/store"
)

func TestNoStoreIsBegunAboveTheNodesOfACluster(t *testing.T) {
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	inner, err := open(filepath.Join(dir, "n1"), "", store.Config{}, log)
	require.NoError(t, err)
	require.NoError(t, inner.Close())

	_, err = open(dir, "", store.Config{}, log)
	require.ErrorContains(t, err, "its folder n1 holds a server's data")
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 1, "nothing was written")
}

func TestEveryFlagReachesItsSetting(t *testing.T) {
	var got store.Config
	f := flag.NewFlagSet("04-journal", flag.ContinueOnError)
	addFlags(f, &got)
	require.NoError(t, f.Parse(strings.Fields("-sync 100ms -batch 2 -queue-bytes 3 -queue-wait 4s -sessions 5 -segment 6")))

	want := store.Config{
		SyncEvery: 100 * time.Millisecond, Batch: 2, Queue: queue.Config{Bytes: 3, Wait: 4 * time.Second},
		Sessions: 5, SegmentSize: 6,
	}
	require.Equal(t, want, got)
}
