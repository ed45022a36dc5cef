package counterparts_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/player/counterparts"
)

func TestARowKnowsItsLineItsLessonAndItsFile(t *testing.T) {
	const text = "# 01 is a comment here\n\n01 write kv/map.go Map.Apply Apply it\r\n08-shards -  a/b.go  move\n"
	root := t.TempDir()
	_, err := counterparts.Read(root)
	require.ErrorIs(t, err, os.ErrNotExist)

	file := filepath.Join(root, counterparts.File)
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	rows, err := counterparts.Read(root)
	require.NoError(t, err)
	assert.Equal(t, []counterparts.Row{
		{Line: 3, Step: "01", Small: "write", Path: "steps/01-map/kv/map.go", Name: "Map.Apply"},
		{Line: 4, Step: "08", Lesson: "shards", Small: "-", Path: "steps/08-transactions/a/b.go", Name: "move"},
	}, rows)
}
