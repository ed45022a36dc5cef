package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/site/strip"
	"zeyrho/harness/util/testdir"
)

// The files of an accident and of its cure, from the repository's root.
const (
	soldTwice = "harness/site/cmd/plot/testdata/05-sold-twice.story.txt"
	rightNode = "docs/runs/05-right-node.story.txt"
)

func played(t *testing.T, file string) strip.Strip {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	s, err := playFile(root, filepath.Join(root, file))
	require.NoError(t, err)
	return s
}

func TestTheStoriesEndAsTheExperimentsDo(t *testing.T) {
	aliceOK, bobOK, bobRefused := strip.Answer{Customer: "Alice", Word: "ok"}, strip.Answer{Customer: "Bob", Word: "ok"}, strip.Answer{Customer: "Bob", Word: "conflict"}
	for _, c := range []struct {
		story   string
		node    int
		role    string
		term    int
		seat    diagram.Entry
		answers []strip.Answer
	}{
		{soldTwice, 2, diagram.Leader, 2, diagram.Entry{Index: 5, Term: 2, TermName: "2.n2", Content: "Bob"}, []strip.Answer{aliceOK, bobOK}},
		{rightNode, 2, diagram.Leader, 3, diagram.Entry{Index: 4, Term: 1, TermName: "1.n1", Content: "Alice"}, []strip.Answer{aliceOK, bobRefused}},
	} {
		t.Run(filepath.Base(c.story), func(t *testing.T) {
			s := played(t, c.story)
			last := s.Frames[len(s.Frames)-1]
			assert.Equal(t, c.answers, last.Answers)

			log := last.Logs[c.node-1]
			assert.Equal(t, c.role, log.Role)
			assert.Equal(t, c.term, log.Term)
			assert.Contains(t, log.Entries[:log.Commit], c.seat)
		})
	}
}

// No Markdown names these pictures, so harness/site/cmd/listings does not redraw them.
func TestTheWidePicturesAreUpToDate(t *testing.T) {
	paths, err := filepath.Glob("../../../../docs/assets/*-wide.svg")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".svg")
		var got strings.Builder
		require.NoError(t, run([]string{name}, &got))
		requireXML(t, []byte(got.String()))
		assert.Equal(t, testdir.Text(t, path), got.String(), "go run ./harness/site/cmd/plot %s > docs/assets/%[1]s.svg redraws it", name)
	}
}

func TestFigure8BeginsWhereItsQuestionEnds(t *testing.T) {
	question, err := playStory("07-five-logs")
	require.NoError(t, err)
	answer, err := playStory("07-figure-8")
	require.NoError(t, err)
	assert.Equal(t, question.Frames[len(question.Frames)-1].Logs, answer.Frames[0].Logs)
}

// On macOS, every clone below /tmp is behind a link.
func TestAStageIsPlayedInACloneBehindALink(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	link := filepath.Join(t.TempDir(), "link")
	require.NoError(t, os.Symlink(root, link))
	t.Chdir(filepath.Join(link, "harness/site/cmd/plot"))
	_, err = playStory("07-figure-8")
	require.NoError(t, err)
}

func TestAMistakeInAStoryIsQuoted(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	const booked = "Title: x\n\ncluster\nAlice: write n1 put seat Alice\nstabilize\npicture show\n"
	for _, c := range []struct{ lines, want string }{
		{"picture from x", `"picture from x"`},
		{"picture shwo x", `"picture shwo x"`},
		{"crash n1\nBob: write n1 put seat Bob", `"Bob: write n1 put seat Bob": error: n1 is down`},
		{"picture arrow n2 n1 /refused/ no\npicture show", "no such message"},
		{"picture arrow n2 n1 refused no\npicture show", "/quote/ label"},
		{"picture arrow n2 n1 /refused/ no\nsettle\npicture show", "must come just before"},
		{"picture ✗ Alice is hurt.", "contradicts the verdict"},
		{"Bob: write n1 put seat Bob\nstabilize\npicture show\npicture ✓ All is well.", "contradicts the verdict"},
	} {
		file := filepath.Join(t.TempDir(), "05-x.story.txt")
		require.NoError(t, os.WriteFile(file, []byte(booked+c.lines), 0o644))
		_, err := playFile(root, file)
		assert.ErrorContains(t, err, c.want)
	}
}

func TestAnAccidentAndItsCureHaveDifferentSigns(t *testing.T) {
	accident := []string{">✗<", `struck"`, ": lost<", "“ok” too<"}
	cure := []string{">✓<", ">refused<"}
	for name, c := range map[string]struct{ has, lacks []string }{
		soldTwice: {accident, cure},
		rightNode: {cure, accident},
	} {
		picture := played(t, name).DrawTall()
		earlier, last, _ := strings.Cut(picture, `id="frames-3"`)
		for _, sign := range c.has {
			assert.Contains(t, last, sign, name)
			assert.NotContains(t, earlier, sign, name)
		}
		for _, sign := range c.lacks {
			assert.NotContains(t, last, sign, name)
		}
	}
}
