package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/scenario"
)

// verdictLine matches a line in which try gives a verdict, also in a quotation. Its groups are the
// scenario's name and its test.
var verdictLine = regexp.MustCompile(`^[\s>]*[✓✗?] (?:\d+ )?([a-z0-9-]+): (.*\S)`)

// asked holds, for each scenario's name, every wording of its test.
type asked map[string][]string

// askedByTry returns the tests of all levels, stages, parts and challenges.
func askedByTry() asked {
	levels := slices.Concat(scenario.Levels(false), scenario.Levels(true), scenario.Parts(), scenario.Challenges(), scenario.AnyRaft())
	for n := 1; n <= scenario.LastChapter; n++ {
		promises, next := scenario.Chapters(n)
		levels = append(levels, promises...)
		levels = append(levels, scenario.Level{Scenarios: next})
	}
	all := asked{}
	for _, level := range levels {
		for _, s := range level.Scenarios {
			if !slices.Contains(all[s.Name], s.Test) {
				all[s.Name] = append(all[s.Name], s.Test)
			}
		}
	}
	return all
}

// allows reports whether line is anything but a verdict on a test that is not asked. A page may
// cut a test short with “…”.
func (a asked) allows(line string) bool {
	m := verdictLine.FindStringSubmatch(line)
	if m == nil {
		return true
	}
	name, shown := m[1], m[2]
	beginning, cut := strings.CutSuffix(shown, "…")
	return slices.ContainsFunc(a[name], func(test string) bool {
		return test == shown || cut && strings.HasPrefix(test, strings.TrimSpace(beginning))
	})
}

// Sketches and blocks of text are never run, and slow blocks only with -full. So this test reads
// every line, whatever block it is in.
func TestPagesShowOnlyTestsThatExist(t *testing.T) {
	const root = "../.."
	tests := askedByTry()
	paths, err := pages(root)
	require.NoError(t, err)
	verdicts := 0
	for _, path := range paths {
		text, err := os.ReadFile(filepath.Join(root, path))
		require.NoError(t, err)
		for i, line := range strings.Split(string(text), "\n") {
			m := verdictLine.FindStringSubmatch(line)
			if m == nil {
				continue
			}
			verdicts++
			if !tests.allows(line) {
				t.Errorf("%s:%d: under the name %s, the page shows %q, but try asks %q", path, i+1, m[1], m[2], tests[m[1]])
			}
		}
	}
	assert.Positive(t, verdicts, "no page shows a verdict: has their form changed?")
}

func TestATestThatDoesNotExistIsNoticed(t *testing.T) {
	tests := asked{"kill": {"Is it still there?"}, "split": {"Is it one store?"}}
	for line, want := range map[string]bool{
		"   ✓ kill: Is it still there?":  true,
		"   ✗ kill: Is it …":             true,
		"A ✗ is not always a bug: read.": true,
		"   ✓ kill: Is it there?":        false,
		"✗ kill: Is it there?":           false,
		"> ? kill: Is it there?":         false,
		"   ✗ kill: Is it still":         false,
		"   ✗ kill: Was it …":            false,
		"   ✓ kill: Is it one store?":    false,
		"   ✓ gone: Is it still there?":  false,
	} {
		assert.Equal(t, want, tests.allows(line), line)
	}
}
