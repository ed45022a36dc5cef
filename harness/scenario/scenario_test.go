package scenario_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/real"
	"zeyrho/harness/scenario"
)

func TestTroubleOfTheHarnessIsNoPass(t *testing.T) {
	s, err := scenario.Find("baseline")
	require.NoError(t, err)
	c, ok := s.Cell("02", scenario.Real)
	require.True(t, ok)
	h := &history.History{Events: []history.Event{{Kind: "trouble", Text: "no such program"}}}
	findings := c.Judge(h)
	assert.Equal(t, check.Inconclusive, findings[len(findings)-1].Verdict)
	assert.Equal(t, "no such program", findings[len(findings)-1].Reason)
}

func TestAScenarioThatDoesNotExistIsNamedWithThoseThatDo(t *testing.T) {
	_, err := scenario.Find("basline")
	assert.ErrorContains(t, err, `no scenario "basline"`)
	assert.ErrorContains(t, err, "baseline")
}

func TestOnceKeepsOneCellForEachColumn(t *testing.T) {
	worlds := func(name, column string) (all []string) {
		s, err := scenario.Find(name)
		require.NoError(t, err)
		for _, c := range s.Once().Cells {
			if c.Column == column {
				all = append(all, c.World)
			}
		}
		return all
	}
	assert.Equal(t, []string{scenario.Real}, worlds("contention", "02"))
	assert.Equal(t, []string{scenario.Sim}, worlds("contention", "05"))
	assert.Equal(t, []string{scenario.Real}, worlds("baseline", "05"))
}

// Another program may wrap the Run of one of our cells, and put it to a store of its own.
func TestATestOfTheJudgeCanBeChangedAndRun(t *testing.T) {
	root, err := real.Root(".")
	require.NoError(t, err)
	const stage = "solutions/from-scratch/01"
	programs, err := real.Builder{Root: root}.Build(t.Context(), stage)
	require.NoError(t, err)
	runner := scenario.Yours{Command: []string{programs[stage]}, Dir: t.TempDir()}.NewRunner()
	defer runner.Close()

	levels, _ := scenario.Chapters(1)
	hello := levels[0].Scenarios[0]
	cell, wrapped := hello.Cells[0], false
	cell.Run = func(r *scenario.Run) {
		wrapped = true
		hello.Cells[0].Run(r)
	}
	out := runner.Execute(t.Context(), hello, cell, 1)
	assert.True(t, wrapped)
	assert.True(t, cell.AsExpected(out.Findings), "%+v", out.Findings)
	assert.Equal(t, scenario.YourServer, out.History.Header.Column)
}
