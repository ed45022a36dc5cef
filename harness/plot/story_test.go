package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

// The indexes and terms are those that the shell prints in docs/workshop.md and in the chapters.
func TestTheStoriesEndAsTheExperimentsDo(t *testing.T) {
	const aliceOK, bobOK, bobRefused = "Alice hears “ok”.", "Bob hears “ok”.", "Bob hears “conflict”."
	for _, c := range []struct {
		story   string
		node    int
		note    string
		seat    logEntry
		answers []string
	}{
		{"05-sold-twice", 2, "leads t2", logEntry{5, 2, "Bob"}, []string{aliceOK, bobOK}},
		{"05-right-node", 3, "leads t3", logEntry{4, 1, "Alice"}, []string{aliceOK, bobRefused}},
		{"05-split-brain", 1, "leads t1", logEntry{5, 1, "Bob"}, []string{aliceOK, bobOK}},
		{"05-fencing", 1, "in t2", logEntry{5, 2, "Alice"}, []string{aliceOK, bobOK}},
		{"05-refused", 1, "in t2", logEntry{5, 2, "Bob"}, []string{bobOK, "Alice hears “unknown”."}},
		{"07-election-keeps-seat", 3, "leads t2", logEntry{8, 1, "Alice"}, []string{aliceOK, bobRefused}},
	} {
		t.Run(c.story, func(t *testing.T) {
			s, err := playStory(c.story)
			require.NoError(t, err)
			var answers []string
			for _, f := range s.frames {
				answers = append(answers, f.answers...)
			}
			assert.Equal(t, c.answers, answers)

			log := s.frames[len(s.frames)-1].logs[c.node-1]
			assert.Equal(t, c.note, log.Note)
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

func TestAMistakeInAStoryIsQuoted(t *testing.T) {
	_, err := readStory("watch x")
	assert.ErrorContains(t, err, `"watch x"`)
	_, err = playStep("05", []string{"cluster acks=2", "crash n1", "book n1 Alice"})
	assert.EqualError(t, err, `"book n1 Alice": n1 is down`)
}
