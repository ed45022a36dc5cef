package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestADumpShowsTransactionsInBothForms(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../shards/testdata/released/cc3a1b1")))
	var text strings.Builder
	require.NoError(t, dumpLog(&text, dir))
	require.Contains(t, text.String(), `change {"put": {"a": "1", "d": "1"}}`)
	require.Contains(t, text.String(), `change txn if 1:a 3 if 1:c 0 at 3 range 1:a 1:a 2:az 0 put 1:a 3:x\ny put 1:b 1:\xff delete 1:d`)
	require.NotContains(t, text.String(), "unknown record")

	missing := filepath.Join(dir, "missing")
	require.ErrorIs(t, dumpLog(&text, missing), os.ErrNotExist)
	require.NoDirExists(t, missing)
}

func TestADumpShowsShardMapsMovesAndParts(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../shards/testdata/released/mid-move")))
	var text strings.Builder
	require.NoError(t, dumpLog(&text, dir))
	for _, want := range []string{`change join {"group":"b"`, `change move {"do":"take"`, `put 11:\xff\xffaddresses`, "change 2pc prepare 2:T4 1:a txn delete 3:yan"} {
		require.Contains(t, text.String(), want)
	}
}

func TestDumpIsAVerbOfTheProgram(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../shards/testdata/released/cc3a1b1")))
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	require.NoError(t, err)
	defer out.Close()
	defer func(old *os.File) { os.Stdout = old }(os.Stdout)
	os.Stdout = out

	require.Zero(t, Run("test", []string{"dump", "-dir", dir}))
	text, err := os.ReadFile(out.Name())
	require.NoError(t, err)
	require.Contains(t, string(text), "change txn if")
}
