package main

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	judged "zeyrho/harness/judge/stages"
	"zeyrho/harness/util/testdir"
)

// verdictLine matches a line in which try gives a verdict, also in a quotation. Its groups are the
// test's name and its sentence.
var verdictLine = regexp.MustCompile(`^[\s>]*[✓✗?] (?:\d+ )?([a-z0-9-]+): (.*\S)`)

// sentences holds, for each test's name, every wording of its sentence.
type sentences map[string][]string

// sentencesOfTheJudge returns those of all levels, stages, parts and challenges.
func sentencesOfTheJudge() sentences {
	tests := judged.All()
	for _, level := range judged.AnyRaft() {
		tests = append(tests, level.Tests...)
	}
	all := sentences{}
	for _, test := range tests {
		if !slices.Contains(all[test.Name], test.Asks) {
			all[test.Name] = append(all[test.Name], test.Asks)
		}
	}
	return all
}

// allows reports whether line is anything but a verdict on a test that does not exist. A page may
// cut a sentence short with “…”.
func (a sentences) allows(line string) bool {
	m := verdictLine.FindStringSubmatch(line)
	if m == nil {
		return true
	}
	name, shown := m[1], m[2]
	beginning, cut := strings.CutSuffix(shown, "…")
	return slices.ContainsFunc(a[name], func(asks string) bool {
		return asks == shown || cut && strings.HasPrefix(asks, strings.TrimSpace(beginning))
	})
}

// Sketches and blocks of text are never run, and slow blocks only with -full. So this test reads
// every line, whatever block it is in.
func TestPagesShowOnlyTestsThatExist(t *testing.T) {
	const root = "../../../.."
	tests := sentencesOfTheJudge()
	paths, err := filesOf(root, ".md")
	require.NoError(t, err)
	verdicts := 0
	for _, path := range paths {
		p, err := parsePage(path, testdir.Text(t, filepath.Join(root, path)))
		require.NoError(t, err)
		for i, line := range p.lines {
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
	tests := sentences{"kill": {"Is it still there?"}, "split": {"Is it one store?"}}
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
