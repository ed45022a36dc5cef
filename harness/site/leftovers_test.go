package site_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/site"
	"zeyrho/harness/util/testdir"
)

func TestLeftoversChangeNoPage(t *testing.T) {
	root, out := t.TempDir(), t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"docs/inside/a.md":     {Data: []byte("# A\n\n[The step](../../steps/01-map)\n")},
		"docs/runs/notes.txt":  {},
		"steps/01-map/main.go": {Data: []byte("package main\n")},
	}))
	write := func() map[string]string {
		require.NoError(t, (&site.Site{Root: root, Out: out}).Write(true))
		return testdir.Files(t, out)
	}
	before := write()
	require.Len(t, before, 4)
	page, longAgo := filepath.Join(out, "inside/a.md"), time.Unix(1e9, 0)
	require.NoError(t, os.Chtimes(page, longAgo, longAgo))

	for _, lock := range []string{"docs/.#a.md", "docs/inside/.#a.md", "docs/runs/.#a.jsonl", "steps/01-map/.#main.go"} {
		require.NoError(t, os.Symlink("reader@laptop.123", filepath.Join(root, lock)))
	}
	for _, file := range []string{"docs/#a.md#", "docs/runs/a.jsonl~", "steps/01-map/01-map", "steps/01-map/kv.test", "steps/01-map/cpu.pprof"} {
		require.NoError(t, os.WriteFile(filepath.Join(root, file), []byte("\x7fELF\x00\xff"), 0o644))
	}
	require.Equal(t, before, write())

	info, err := os.Stat(page)
	require.NoError(t, err)
	require.True(t, info.ModTime().Equal(longAgo), "a page that has not changed is not written again")
}
