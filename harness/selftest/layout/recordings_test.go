package layout_test

import (
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/testdir"
)

// The pages quote the runs in docs/runs, and judging a run again repeats its old sentences.
func TestRecordingsSayWhatTheProgramsSay(t *testing.T) {
	said := literals(t, "../..") + literals(t, "../../../steps")
	for file, h := range recordings(t) {
		name, _, _ := strings.Cut(file, ".")
		assert.Empty(t, staleSentences(h, said), "record it again: sh harness/scripts/recordings.sh %s", name)
	}
}

func TestEveryRecordingHasItsCommand(t *testing.T) {
	script := testdir.Text(t, "../../scripts/recordings.sh")
	var rows, want []string
	for _, row := range regexp.MustCompile(`(?m)^\S+\.jsonl.*`).FindAllString(script, -1) {
		rows = append(rows, strings.Join(strings.Fields(row), " "))
	}
	for file, h := range recordings(t) {
		run := h.Header
		want = append(want, fmt.Sprintf("%s %s %s %s %d", file, run.Scenario, run.Column, run.World, run.Seed))
	}
	assert.ElementsMatch(t, want, rows, "the table in recordings.sh")
}

func TestAStaleSentenceIsNoticed(t *testing.T) {
	const said = `"it leads from now on, in term %v" "epoch"`
	for event, stale := range map[history.Event]bool{
		{Kind: "leads", Text: "it leads from now on, in term 2.n2", Term: "2.n2"}: false,
		{Kind: "leads", Text: "it leads from now on, in epoch 2.n2"}:              true,
		{Kind: "leads", Text: "it reigns from now on, in term 2.n2"}:              true,
		{Kind: history.Broken, Text: "two leaders in term 2"}:                     false,
		{Kind: history.Broken, Text: "two leaders in epoch 2"}:                    true,
	} {
		found := staleSentences(history.History{Events: []history.Event{event}}, said)
		assert.Equal(t, stale, len(found) > 0, event.Text)
	}
	refused := history.Op{Error: "a later epoch has begun"}
	assert.Len(t, staleSentences(history.History{Ops: []history.Op{refused}}, said), 1)
}

// phrase matches two or more plain words in a row, which is what lies between a format's verbs.
var phrase = regexp.MustCompile(`\b[a-z]+(?: [a-z]+)+\b`)

// hyphenated matches flags and names such as multi-key, which are not part of a phrase.
var hyphenated = regexp.MustCompile(`\S*-\S*`)

// staleSentences returns the sentences of h that say "epoch" for "term", or that have a phrase which
// is not in said. Findings and errors are pieced together, partly by Go's runtime and the operating
// system, so they are checked only for that word.
func staleSentences(h history.History, said string) (stale []string) {
	for _, op := range h.Ops {
		if strings.Contains(strings.ToLower(op.Error), "epoch") {
			stale = append(stale, op.Error)
		}
	}
	for _, e := range h.Events {
		old := strings.Contains(strings.ToLower(e.Text), "epoch")
		if e.Kind != history.Seen && e.Kind != history.Broken {
			for _, words := range phrase.FindAllString(hyphenated.ReplaceAllString(e.Text, "_"), -1) {
				old = old || !strings.Contains(said, words)
			}
		}
		if old {
			stale = append(stale, e.Text)
		}
	}
	return stale
}

// recordings returns the runs in docs/runs by the names of their files.
func recordings(t *testing.T) map[string]history.History {
	paths, err := filepath.Glob("../../../docs/runs/*.jsonl*")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	all := map[string]history.History{}
	for _, path := range paths {
		all[filepath.Base(path)], err = cmdline.ReadHistory(path)
		require.NoError(t, err, path)
	}
	return all
}

// literals returns the string literals of the programs below dir, one to a line.
func literals(t *testing.T, dir string) string {
	var all strings.Builder
	require.NoError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text := []byte(testdir.Text(t, path))
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(text)), text, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			if kind == token.STRING {
				all.WriteString(literal + "\n")
			}
		}
		return nil
	}))
	return all.String()
}
