package cmdline

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/history"
)

func TestAHistoryPastTheLimitIsRefusedUnread(t *testing.T) {
	file := filepath.Join(t.TempDir(), "huge.jsonl")
	require.NoError(t, os.WriteFile(file, nil, 0o644))
	require.NoError(t, os.Truncate(file, largestHistory+1))
	_, err := ReadHistory(file)
	require.EqualError(t, err, file+": the history is larger than 256 MiB uncompressed; record a shorter run")
}

func TestAStreamIsReadOnlyUpToTheLimit(t *testing.T) {
	var read int64
	_, err := readFile("/dev/zero", func(in io.Reader) (_ history.History, err error) {
		read, err = io.Copy(io.Discard, in)
		return history.History{}, err
	})
	require.ErrorIs(t, err, errHistoryTooLarge)
	require.EqualValues(t, largestHistory+1, read)
}
