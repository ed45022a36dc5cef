package cmdline

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAHistoryPastTheLimitIsRefusedUnread(t *testing.T) {
	file := filepath.Join(t.TempDir(), "huge.jsonl")
	require.NoError(t, os.WriteFile(file, nil, 0o644))
	require.NoError(t, os.Truncate(file, largestHistory+1))
	_, err := ReadHistory(file)
	require.EqualError(t, err, file+": a history may have at most 256 MiB, unpacked; record a shorter run")
}

func TestAStreamIsReadOnlyUpToTheLimit(t *testing.T) {
	_, err := io.ReadAll(&limited{strings.NewReader("12345"), 5})
	require.NoError(t, err)
	_, err = io.ReadAll(&limited{strings.NewReader("123456"), 5})
	require.ErrorIs(t, err, errHistoryTooLarge)
}
