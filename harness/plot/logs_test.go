package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

func TestEveryPictureOfALogHasTheSameStyle(t *testing.T) {
	paths, err := filepath.Glob("../../docs/assets/*.svg")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		if picture := testdir.Text(t, path); strings.Contains(picture, `<rect class="entry `) {
			assert.True(t, strings.Contains(picture, logStyle), "%s lacks a copy of logStyle", path)
		}
	}
}

func TestTermsHaveThePlaygroundsColours(t *testing.T) {
	playground := testdir.Text(t, "../playground/assets/style.css")
	for _, colour := range regexp.MustCompile(`#\w{6}`).FindAllString(logStyle, -1) {
		assert.True(t, strings.Contains(playground, colour), "the playground has no colour %s", colour)
	}
}

func TestAnEntryIsSolidOnceAnyNodeHasCommittedIt(t *testing.T) {
	x, y := logEntry{1, 1, "x"}, logEntry{1, 2, "y"}
	s := strip{from: 1, verdict: "y is safe.", frames: []frame{{logs: []nodeLog{
		{Name: "n1", Entries: []logEntry{x}},
		{Name: "n2", Entries: []logEntry{y}, Commit: 1},
		{Name: "n3", Entries: []logEntry{y}},
	}}}}
	var b strings.Builder
	require.NoError(t, s.drawTall(&b))
	assert.Equal(t, 1, strings.Count(b.String(), `"entry t1 pending"`))
	assert.Equal(t, 2, strings.Count(b.String(), `"entry t2 committed"`))
}

func TestAnAccidentAndItsCureHaveDifferentSigns(t *testing.T) {
	accident := []string{">✗<", `struck"`, ": lost<", "“ok” too<"}
	cure := []string{">✓<", ">refused<"}
	for name, c := range map[string]struct{ has, lacks []string }{
		"05-sold-twice": {accident, cure},
		"05-right-node": {cure, accident},
	} {
		var b strings.Builder
		require.NoError(t, drawStory(name, &b))
		earlier, last, _ := strings.Cut(b.String(), `id="frames-3"`)
		for _, sign := range c.has {
			assert.Contains(t, last, sign, name)
			assert.NotContains(t, earlier, sign, name)
		}
		for _, sign := range c.lacks {
			assert.NotContains(t, last, sign, name)
		}
	}
}

func TestAQuestionDoesNotShowWhatIsCommitted(t *testing.T) {
	drawn := func(commit int) string {
		log := nodeLog{Name: "n1", Entries: []logEntry{{1, 1, "x"}}, Commit: commit}
		var b strings.Builder
		require.NoError(t, strip{from: 1, frames: []frame{{logs: []nodeLog{log}}}}.drawTall(&b))
		return b.String()
	}
	assert.Equal(t, drawn(0), drawn(1))
}
