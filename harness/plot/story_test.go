package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

// The indexes and terms are those that docs/workshop.md and the chapters name.
func TestTheStoriesEndAsTheExperimentsDo(t *testing.T) {
	aliceOK, bobOK, bobRefused := answer{"Alice", "ok"}, answer{"Bob", "ok"}, answer{"Bob", "conflict"}
	for _, c := range []struct {
		story   string
		node    int
		role    string
		term    int
		seat    logEntry
		answers []answer
	}{
		{"05-sold-twice", 2, leader, 2, logEntry{5, 2, "Bob"}, []answer{aliceOK, bobOK}},
		{"05-right-node", 3, leader, 3, logEntry{4, 1, "Alice"}, []answer{aliceOK, bobRefused}},
		{"05-split-brain", 1, leader, 1, logEntry{5, 1, "Bob"}, []answer{aliceOK, bobOK}},
		{"05-fencing", 1, "", 2, logEntry{5, 2, "Alice"}, []answer{aliceOK, bobOK}},
		{"05-refused", 3, leader, 2, logEntry{3, 2, "Bob"}, []answer{bobOK, {"Alice", "unknown"}}},
		{"07-election-keeps-seat", 2, leader, 2, logEntry{7, 1, "Alice"}, []answer{aliceOK, bobRefused}},
	} {
		t.Run(c.story, func(t *testing.T) {
			s, err := playStory(c.story)
			require.NoError(t, err)
			last := s.frames[len(s.frames)-1]
			assert.Equal(t, c.answers, last.answers)

			log := last.logs[c.node-1]
			assert.Equal(t, c.role, log.Role)
			assert.Equal(t, c.term, log.Term)
			assert.Contains(t, log.Entries[:log.Commit], c.seat)
		})
	}
}

// No Markdown names these pictures, so harness/listings does not redraw them.
func TestTheWidePicturesAreUpToDate(t *testing.T) {
	paths, err := filepath.Glob("../../docs/assets/*-wide.svg")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".svg")
		var got strings.Builder
		require.NoError(t, run([]string{name}, &got))
		requireXML(t, []byte(got.String()))
		assert.Equal(t, testdir.Text(t, path), got.String(), "go run ./harness/plot %s > docs/assets/%[1]s.svg redraws it", name)
	}
}

func TestFigure8BeginsWhereItsQuestionEnds(t *testing.T) {
	question, err := playStory("07-five-logs")
	require.NoError(t, err)
	answer, err := playStory("07-figure-8")
	require.NoError(t, err)
	assert.Equal(t, question.frames[len(question.frames)-1].logs, answer.frames[0].logs)
}

func TestAMistakeInAStoryIsQuoted(t *testing.T) {
	const booked = "picture name 05-x\ncluster\nAlice: write n1 put seat Alice\nstabilize\npicture show\n"
	for _, c := range []struct{ lines, want string }{
		{"picture from x", `"picture from x"`},
		{"picture shwo x", `"picture shwo x"`},
		{"crash n1\nBob: write n1 put seat Bob", `"Bob: write n1 put seat Bob": n1 is down`},
		{"picture arrow n2 n1 /refused/ no\npicture show", "no such message"},
		{"picture arrow n2 n1 refused no\npicture show", "/quote/ label"},
		{"picture arrow n2 n1 /refused/ no\nsettle\npicture show", "must come just before"},
		{"picture ✗ Alice is hurt.", "contradicts the verdict"},
		{"Bob: write n1 put seat Bob\nstabilize\npicture show\npicture ✓ All is well.", "contradicts the verdict"},
	} {
		s, err := readStory(booked + c.lines)
		if err == nil {
			_, err = s.play("../..")
		}
		assert.ErrorContains(t, err, c.want)
	}
}
