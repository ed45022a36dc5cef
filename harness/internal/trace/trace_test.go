package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/stories"
	"zeyrho/harness/internal/sys/overlay"
	"zeyrho/harness/internal/sys/testdir"
	"zeyrho/harness/internal/tale"
)

const booking = `Title: Alice books

cluster
Alice: put seat Alice
settle
Alice hears ok
`

// typeInto returns what a session prints for the lines, in a folder whose only story is booking.
func typeInto(t *testing.T, p *stories.Program, lines ...string) string {
	p.Dir = t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(p.Dir, "01-booking.txt"), []byte(booking), 0o644))
	var out strings.Builder
	in := readLines(strings.NewReader(strings.Join(lines, "\r\n")))
	s := session{step: "05", program: *p, scratch: t.TempDir(), in: in, out: &out}
	require.NoError(t, s.run(t.Context(), ""))
	return out.String()
}

func TestATrace(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	p, err := build(t.Context(), root, "05", t.TempDir())
	require.NoError(t, err)

	t.Run("plays to the end in a pipe, and gives true places", func(t *testing.T) {
		out := typeInto(t, &p, "no such story", "booking")
		assert.Contains(t, out, "✓ Alice must hear ok")
		m := regexp.MustCompile(`n2 appendEntries +(\S+):(\d+)`).FindStringSubmatch(out)
		require.NotNil(t, m, out)
		line, _ := strconv.Atoi(m[2])
		assert.Contains(t, strings.Split(testdir.Text(t, filepath.Join(root, m[1])), "\n")[line-1], ") appendEntries(")
	})

	t.Run("loses nothing to bad input, and undo leads back", func(t *testing.T) {
		out := typeInto(t, &p, "booking", "undo", "", "undo 2", "cut n9", "fly", "deliver n2 n3", "status", "kill leader", "undo", "save ../x", "save early")
		assert.Equal(t, 6, strings.Count(out, "error: "), out)
		assert.Equal(t, 1, strings.Count(out, "is not a verb"), out)
		assert.Contains(t, out, "✓ Alice must hear ok")
	})

	t.Run("saves a test that passes, and overwrites none", func(t *testing.T) {
		out := typeInto(t, &p, "booking", "", "drop n1 n2", "", "", "get seat", "save mine", "kill 1", "save mine")
		assert.Contains(t, out, "99-mine.txt exists")
		assert.Equal(t, `Title: mine

cluster
Alice: put seat Alice
drop n1 n2
next
next
Alice hears ok
Carol: get seat
Carol hears "Alice"
`, testdir.Text(t, filepath.Join(p.Dir, "99-mine.txt")))
		tales, err := p.Play(t.Context(), "TestScripts/mine")
		require.NoError(t, err)
		assert.False(t, tales[0].Failed())
	})
}

func TestAPrintFollowsItsFunctionAndAnIdleTurnIsLeftOut(t *testing.T) {
	var out strings.Builder
	show(&out, []tale.Event{
		{Kind: tale.Turn, Text: "n1"}, {Kind: tale.Call, Text: "Tick a.go:1"}, {Kind: tale.Turn},
		{Kind: tale.Turn, Text: "n2"}, {Kind: tale.Call, Text: "Tick a.go:1"}, {Kind: tale.Print, Text: "here"}, {Kind: tale.Turn},
	})
	assert.Equal(t, "    n2 Tick                a.go:1\n  | here\n", out.String())
}

func TestCallsAfterTheStoryAreLeftOut(t *testing.T) {
	var out strings.Builder
	show(&out, []tale.Event{{Kind: tale.Call, Text: "Sync a.go:1"}, {Kind: tale.Ended}})
	assert.Empty(t, out.String())
}

const crashingStory = `package stories_test

import (
	"testing"

	"zeyrho/harness/lab/story"
)

func TestCrash(t *testing.T) {
	story.Begin(t, story.About{})
	panic("a reader's slip")
}
`

func TestAStoryAfterACrashIsListedAndPlayed(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	first := filepath.Join(root, "steps/01-map/stories/a_test.go")
	list, err := overlay.Write(root, t.TempDir(), "", map[string]string{first: crashingStory})
	require.NoError(t, err)
	p, err := stories.Build(t.Context(), root, "01", filepath.Join(t.TempDir(), "stories"), "-overlay="+list)
	require.NoError(t, err)

	var out strings.Builder
	s := session{step: "01", program: p, in: readLines(strings.NewReader("lost-update")), out: &out}
	require.NoError(t, s.run(t.Context(), ""))
	assert.Regexp(t, `(?s)✗  1  crash.*\? +\d+  lost-update.*✓ .*The story ends here`, out.String())
}
