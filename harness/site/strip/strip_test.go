package strip

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/util/testdir"
)

func TestEveryPictureOfALogHasTheSameStyle(t *testing.T) {
	paths, err := filepath.Glob("../../../docs/assets/*.svg")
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
	x, y := diagram.Entry{Index: 1, Term: 1, Content: "x"}, diagram.Entry{Index: 1, Term: 2, Content: "y"}
	s := Strip{From: 1, Verdict: "y is safe.", Frames: []Frame{{Logs: []diagram.Log{
		{Name: "n1", Entries: []diagram.Entry{x}},
		{Name: "n2", Entries: []diagram.Entry{y}, Commit: 1},
		{Name: "n3", Entries: []diagram.Entry{y}},
	}}}}
	picture := s.DrawTall()
	assert.Equal(t, 1, strings.Count(picture, `"entry t1 pending"`))
	assert.Equal(t, 2, strings.Count(picture, `"entry t2 committed"`))
}

func TestAQuestionDoesNotShowWhatIsCommitted(t *testing.T) {
	drawn := func(commit int) string {
		log := diagram.Log{Name: "n1", Entries: []diagram.Entry{{Index: 1, Term: 1, Content: "x"}}, Commit: commit}
		return Strip{From: 1, IsQuestion: true, Frames: []Frame{{Logs: []diagram.Log{log}}}}.DrawTall()
	}
	assert.Equal(t, drawn(0), drawn(1))
}
