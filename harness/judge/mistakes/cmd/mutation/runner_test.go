package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/rig/cmdline"
)

var (
	passes = answer{status: cmdline.ExitOK}
	open   = answer{status: cmdline.ExitInconclusive}
	wrong  = answer{status: cmdline.ExitViolation, test: "multi-key", findings: []finding{{Checker: "bank"}}}
	late   = answer{status: cmdline.ExitViolation, test: "multi-key", findings: []finding{{Checker: "overdue", Late: true}}}
)

// fixture runs one mutant of txn.go, with a judge whose answers are written down.
type fixture struct {
	options
	t       *testing.T
	file    string
	judge   string
	source  string
	listed  map[string]string
	control answer
	out     strings.Builder
}

func newFixture(t *testing.T) *fixture {
	return &fixture{parallel: 1, t: t, file: filepath.Join(t.TempDir(), "results.jsonl"), source: "slip"}
}

// run expects that the mutant is asked exactly as often as there are answers.
func (b *fixture) run(answers ...answer) (int, error) {
	build := func(_ context.Context, source mutant.Source) (askFunc, func(), error) {
		return func(string) (answer, error) {
			if source == nil {
				return b.control, nil
			}
			if len(answers) == 0 {
				return answer{}, assert.AnError
			}
			next := answers[0]
			answers = answers[1:]
			return next, nil
		}, func() {}, nil
	}
	saved, err := openResults(b.file)
	require.NoError(b.t, err)
	defer saved.close()
	s := &runner{options: b.options, evaluator: &evaluator{build: build}, judge: b.judge, saved: saved, listed: b.listed, out: &b.out}
	status, err := s.run(b.t.Context(), []mutant.Mutant{{Name: "m", File: "txn.go", Source: mutant.Source{"txn.go": b.source}}})
	assert.Empty(b.t, answers, "these were not asked for")
	return status, err
}

func (b *fixture) expect(status int, answers ...answer) {
	b.t.Helper()
	got, err := b.run(answers...)
	require.NoError(b.t, err)
	require.Equal(b.t, status, got, b.out.String())
}

func TestOnlyARedLineThatTheMutantCausedCounts(t *testing.T) {
	rules := answer{status: cmdline.ExitViolation, test: "rules", findings: []finding{{Checker: "rules", Late: true}}}
	for name, c := range map[string]struct {
		status  int
		answers []answer
	}{
		"a wrong answer":            {cmdline.ExitOK, []answer{wrong}},
		"in the full run":           {cmdline.ExitOK, []answer{open, wrong}},
		"late twice":                {cmdline.ExitOK, []answer{late, late}},
		"late once":                 {cmdline.ExitViolation, []answer{late, passes, passes}},
		"late once in the full run": {cmdline.ExitInconclusive, []answer{passes, late, passes}},
		"a rule that is late once":  {cmdline.ExitInconclusive, []answer{passes, rules, open}},
		"green":                     {cmdline.ExitViolation, []answer{passes, passes}},
		"undecided":                 {cmdline.ExitInconclusive, []answer{passes, open}},
	} {
		t.Run(name, func(t *testing.T) { newFixture(t).expect(c.status, c.answers...) })
	}
}

func TestNothingIsFoundByATestThatTheOriginalFails(t *testing.T) {
	b := newFixture(t)
	b.control = late
	_, err := b.run(wrong)
	require.ErrorContains(t, err, "the original itself")

	b.control = passes
	b.expect(cmdline.ExitViolation, passes, passes)
}

func TestAListedMutantMayBeGreenAndIsReportedIfFound(t *testing.T) {
	b := newFixture(t)
	b.listed = map[string]string{"m": "It is fine."}
	b.expect(cmdline.ExitOK, passes) // only the full run
	assert.NotContains(t, b.out.String(), "but found")

	b.again = true
	b.expect(cmdline.ExitOK, wrong)
	assert.Regexp(t, `but found.*\n  m  \[multi-key: bank\]`, b.out.String())
}

func TestARunGoesOnWhereTheLastOneEnded(t *testing.T) {
	b := newFixture(t)
	require.NoError(t, os.WriteFile(b.file, []byte(`{"name":"torn`), 0o644))
	_, err := b.run(passes) // the full run fails for want of an answer
	require.ErrorIs(t, err, assert.AnError)
	b.expect(cmdline.ExitInconclusive, open)
	b.expect(cmdline.ExitViolation, passes)
	b.expect(cmdline.ExitViolation)
}

func TestAResultHoldsForOneSourceAndOneJudge(t *testing.T) {
	b := newFixture(t)
	b.expect(cmdline.ExitViolation, passes, passes)
	b.judge = "second"
	b.expect(cmdline.ExitOK, wrong)
	b.expect(cmdline.ExitOK)
	b.source = "edited"
	b.expect(cmdline.ExitOK, wrong)
}
