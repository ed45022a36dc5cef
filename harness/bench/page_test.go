package bench

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestRefreshUpdatesTheQuotedRatios(t *testing.T) {
	const place = "\n<!-- bench: begin -->\n<!-- bench: end -->\n"
	rows := func() string {
		return "| put-64 | 1 ns | 4 ns | 0.25 (0.20–0.30) |\n| put | 3 ns | 2 ns | just over 1.50 (1.40–1.60) |\n"
	}
	page := filepath.Join(t.TempDir(), "page.md")
	require.NoError(t, os.WriteFile(page, []byte("**9 times**<!--put--> and **9 times**<!--put-64-->"+place), 0o644))
	require.NoError(t, Refresh(page, "bench", rows))
	assert.Contains(t, testdir.Text(t, page), "**1.50 times**<!--put--> and **0.25 times**<!--put-64-->")

	require.NoError(t, os.WriteFile(page, []byte("**9 times**<!--get-->"+place), 0o644))
	assert.ErrorContains(t, Refresh(page, "bench", rows), "quotes get, but the table has no such row")
}

func TestRefreshWritesTheTableToTheFileThatThePageNames(t *testing.T) {
	const row = "| put | 3 ns | 2 ns | 1.50 (1.40–1.60) |\n"
	dir := t.TempDir()
	page, results := filepath.Join(dir, "page.md"), filepath.Join(dir, "results.md")
	require.NoError(t, os.WriteFile(page, []byte("**9 times**<!--put-->\n<!-- bench: in results.md -->\n"), 0o644))
	require.ErrorIs(t, Refresh(page, "bench", nil), os.ErrNotExist)

	require.NoError(t, os.WriteFile(results, []byte("<!-- bench: begin -->\nold\n<!-- bench: end -->\n"), 0o644))
	require.NoError(t, Refresh(page, "bench", func() string { return row }))
	assert.Equal(t, "**1.50 times**<!--put-->\n<!-- bench: in results.md -->\n", testdir.Text(t, page))
	assert.Equal(t, "<!-- bench: begin -->\n\n"+row+"\n<!-- bench: end -->\n", testdir.Text(t, results))
}

func TestThePageQuotesTheResults(t *testing.T) {
	page := testdir.Text(t, "../../docs/bench.md")
	require.NotEmpty(t, quotedRatio.FindAllString(page, -1))
	want, err := quoteRatios(page, testdir.Text(t, "results.md"))
	require.NoError(t, err)
	assert.Equal(t, want, page)
}
