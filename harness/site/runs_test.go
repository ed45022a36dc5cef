package site_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/site"
)

func TestARunLeadsBackToItsChapterAndOnToTheNextRun(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(root, "docs", "runs"), 0o755))
	for name, text := range map[string]string{
		"01-map.md":   "# Chapter 01: a map\n[a run](runs/02-c.jsonl.gz)\n",
		"02-extra.md": "# Chapter 02, second evening\n",
		"02-locks.md": "# Chapter 02: locks\n<!-- judge: docs/runs/01-a.jsonl -->\n[a run](runs/02-c.jsonl.gz)\n",

		"runs/01-a.jsonl": "", "runs/02-b.jsonl": "", "runs/02-b.plan.json": "", "runs/02-c.jsonl.gz": "", "runs/03-d.jsonl": "",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(root, "docs", name), []byte(text), 0o644))
	}
	got := map[string][2]site.Link{}
	s := site.Site{
		Root: root, Out: filepath.Join(root, "out"), Play: func(io.Writer) error { return nil },
		Cell: func(file string) (string, string, error) {
			return filepath.Base(file)[3:4], filepath.Base(file)[:2], nil
		},
		Run: func(_ io.Writer, file string, back, next site.Link) error {
			got[filepath.Base(file)] = [2]site.Link{back, next}
			return nil
		},
	}
	require.NoError(t, s.Write(false))
	locks := site.Link{Text: "Chapter 02: locks", URL: "../02-locks.html"}
	assert.Equal(t, map[string][2]site.Link{
		"01-a.jsonl":    {locks, {Text: "b × step 02", URL: "02-b.html"}}, // shown in a later chapter
		"02-b.jsonl":    {locks, {Text: "c × step 02", URL: "02-c.html"}}, // shown nowhere
		"02-c.jsonl.gz": {locks, {Text: "d × step 03", URL: "03-d.html"}}, // linked from two chapters
		"03-d.jsonl":    {},                                               // the last run, of a step without a chapter
	}, got)
}
