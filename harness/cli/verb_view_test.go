package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/site"
	"zeyrho/harness/util/testdir"
)

func TestARunIsMadeAPage(t *testing.T) {
	const run = "../../docs/runs/03-kill-restart.jsonl"
	out := filepath.Join(t.TempDir(), "deep", "run.html")
	for _, args := range [][]string{{"view", run, "-o", out}, {"view", "-o", out, run}} {
		require.Equal(t, cmdline.ExitOK, Run(t.Context(), args))
		text := testdir.Text(t, out)
		assert.Contains(t, text, "durability: violation")
		assert.Contains(t, text, "Expected failure")
		assert.NotContains(t, text, "<a ", "a page on its own has nowhere to link to")
		require.NoError(t, os.Remove(out))
	}
}

func TestThePageOfARunOnTheSiteHasLinks(t *testing.T) {
	var text strings.Builder
	back := site.Link{Text: "Step 03: a server", URL: "../03-server.html"}
	require.NoError(t, view(&text, "../../docs/runs/03-kill-restart.jsonl", back, site.Link{}))
	assert.Contains(t, text.String(), `<a href="../03-server.html">← Step 03: a server</a>`)
	assert.NotContains(t, text.String(), "Next run")
}

func TestWithoutAnOutputThePageLiesBesideTheRun(t *testing.T) {
	text := testdir.Text(t, "../../docs/runs/03-multi-key.jsonl")
	run := filepath.Join(t.TempDir(), "a.jsonl")
	require.NoError(t, os.WriteFile(run, []byte(text), 0o644))
	require.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"view", run}))
	assert.FileExists(t, filepath.Join(filepath.Dir(run), "a.html"))
}

func TestARunOfNoScenarioCanBeLookedAt(t *testing.T) {
	run := filepath.Join(t.TempDir(), "a.jsonl")
	const text = `{"type":"header","scenario":"mine","column":"01","world":"sim","seed":1}
{"type":"event","at":1,"kind":"message","node":"n1","to":"n2","text":"hello"}
`
	require.NoError(t, os.WriteFile(run, []byte(text), 0o644))
	require.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"view", run}))
	assert.Contains(t, testdir.Text(t, filepath.Join(filepath.Dir(run), "a.html")), "no checker was run")
}

// A simulated run is kept without its messages. Repeating it brings them back, unless the sources
// have changed.
func TestThePageOfASimulatedRunHasItsMessages(t *testing.T) {
	s, err := clustersim.Find("baseline")
	require.NoError(t, err)
	p, err := s.Draw("05", 3)
	require.NoError(t, err)
	r, err := clustersim.Run(p, false)
	require.NoError(t, err)
	h := *r.History
	h.Header.Seed, h.Header.Shown = 1, 3
	for _, same := range []bool{true, false} {
		if !same {
			h.Ops[0].Return++
		}
		file := filepath.Join(t.TempDir(), "a.jsonl")
		f, err := os.Create(file)
		require.NoError(t, err)
		require.NoError(t, history.Write(f, h))
		require.NoError(t, f.Close())
		require.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"view", file}))
		text := testdir.Text(t, filepath.Join(filepath.Dir(file), "a.html"))
		assert.Equal(t, same, strings.Contains(text, "append in term 1.n1"))
	}
}

func TestAFileThatIsNoRunIsRefused(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		return path
	}
	const header = `{"type":"header","scenario":"baseline","column":"01","world":"real","seed":1}` + "\n"
	for want, args := range map[string][]string{
		"which history":          {},
		"no such file":           {filepath.Join(dir, "nowhere.jsonl")},
		"it is empty":            {file("empty.jsonl", "")},
		"invalid character":      {file("text.jsonl", "hello\n")},
		"line 2: unexpected end": {file("cut.jsonl", header+`{"type":"op"`)},
		"malformed history":      {file("strange.jsonl", header+`{"type":"op","id":0,"kind":"dance"}`+"\n")},
		"unexpected argument":    {file("two.jsonl", header), "more"},
		"flag provided but not":  {file("flag.jsonl", header), "-dance"},
	} {
		status, err := runView(t.Context(), args)
		assert.Equal(t, cmdline.ExitUsage, status, want)
		assert.ErrorContains(t, err, want)
	}
	pages, err := filepath.Glob(filepath.Join(dir, "*.html"))
	require.NoError(t, err)
	assert.Empty(t, pages, "no page is left half-written")
}

func TestAFirstLineWithoutEndIsNoHeader(t *testing.T) {
	file := filepath.Join(t.TempDir(), "run.jsonl")
	require.NoError(t, os.WriteFile(file, make([]byte, 2<<20), 0o644))
	_, err := cmdline.ReadHeader(file)
	assert.ErrorContains(t, err, "the first line is not a valid header")
}
