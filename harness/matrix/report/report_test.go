package report_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fatih/color"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/util/testdir"
)

var durability = matrix.Cell{
	Column: "03", World: matrix.Real, Expect: matrix.Fails, FixedBy: "04", Checker: "durability",
	Why: "The server kept everything in memory.",
}

// cells returns one cell for every look that a cell can have.
func cells() []result.Cell {
	found := func(checker string, v check.Verdict, reason string) []check.Finding {
		return []check.Finding{{Checker: checker, Verdict: v, Reason: reason}}
	}
	kill := matrix.Scenario{Name: "kill-restart"}
	base := matrix.Scenario{Name: "baseline"}
	pass := matrix.Cell{Column: "01", World: matrix.Real, Expect: matrix.Pass}
	sim := matrix.Cell{Column: "02", World: matrix.Sim, Expect: matrix.Pass}
	blind := durability
	blind.Column = "02"
	return []result.Cell{
		result.New(base.Name, pass, 1, found("model", check.Pass, "")),
		result.New(base.Name, sim, 1, found("model", check.Inconclusive, "too little happened")),
		result.New(base.Name, matrix.Cell{Column: "03", World: matrix.Real, Expect: matrix.Pass}, 7, found("model", check.Violation, "client 1 read 2")),
		result.New(kill.Name, matrix.Cell{Column: "01", World: matrix.Real, Expect: matrix.NA}, 1, nil),
		result.New(kill.Name, blind, 1, found("durability", check.Pass, "")),
		result.New(kill.Name, durability, 1, found("durability", check.Violation, "\"k1\" is gone")),
	}
}

func sample() *report.Matrix {
	m := &report.Matrix{}
	for _, c := range cells() {
		m.Add(c)
	}
	return m
}

func TestTheMatrixTellsTheLooksApartWithoutColour(t *testing.T) {
	color.NoColor = true
	var out bytes.Buffer
	m := sample()
	m.WriteGrid(&out)
	m.WriteLegend(&out)
	m.WriteReasons(&out)
	golden := filepath.Join("testdata", "matrix.txt")
	if os.Getenv("UPDATE") != "" {
		require.NoError(t, os.MkdirAll("testdata", 0o755))
		require.NoError(t, os.WriteFile(golden, out.Bytes(), 0o644))
	}
	assert.Equal(t, testdir.Text(t, golden), out.String())
	marks := map[string]bool{}
	for _, c := range cells() {
		marks[c.Mark()] = true
	}
	assert.Len(t, marks, 6, "two looks share a mark")
}

func TestAMatrixIsOKOnlyIfEveryCellIs(t *testing.T) {
	all := cells()
	assert.False(t, sample().OK)
	good := &report.Matrix{}
	good.Add(all[0])
	good.Add(all[3])
	good.Add(all[5])
	assert.True(t, good.OK)
	good.Add(all[4])
	assert.False(t, good.OK, "lost teeth")
	good.Add(all[0])
	assert.False(t, good.OK, "and a good cell does not make up for it")
}

func TestTheJSONHasTheFieldsThatWerePromised(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, report.WriteJSON(&out, sample()))
	var got struct {
		OK    *bool
		Cells []map[string]any
	}
	require.NoError(t, json.Unmarshal(out.Bytes(), &got))
	require.NotNil(t, got.OK)
	planned := got.Cells[5]
	for field, want := range map[string]any{
		"column": "03", "scenario": "kill-restart", "world": "real", "expected": "fails", "fixed_by": "04",
		"verdict": "violation", "checker": "durability", "seed": 1.0, "seconds": 0.0, "reason": `"k1" is gone`,
	} {
		assert.Equal(t, want, planned[field], field)
	}
	assert.Equal(t, "n/a", got.Cells[3]["expected"])
	assert.Equal(t, "n/a", got.Cells[3]["verdict"])
}

func TestTheUnexpectedFindingIsTheOneThatIsTold(t *testing.T) {
	c := result.New("kill-restart", durability, 1, []check.Finding{
		{Checker: "durability", Verdict: check.Violation, Reason: "planned"},
		{Checker: "coverage", Verdict: check.Inconclusive, Reason: "too little"},
		{Checker: "versions", Verdict: check.Violation, Reason: "news"},
	})
	assert.False(t, c.OK)
	assert.Equal(t, "versions", c.Checker)
	assert.Equal(t, "news", c.Reason)
}

func TestTheLegendCountsTheCells(t *testing.T) {
	color.NoColor = true
	m := sample()
	for _, c := range cells() { // once more, with another seed
		c.Seed++
		m.Add(c)
	}
	var table, legend bytes.Buffer
	m.WriteGrid(&table)
	m.WriteLegend(&legend)
	for mark, line := range map[string]string{"–": "to this step (1)", "✗ fails→04": "NN fixes (1)", "✓ pass": "lost data (1)"} {
		assert.Contains(t, legend.String(), line)
		assert.Equal(t, strings.Count(table.String(), mark), int(line[len(line)-2]-'0'), mark)
	}
}

func TestAPassIsThatOfAllCheckers(t *testing.T) {
	c := cells()[0]
	assert.Equal(t, "pass", c.Verdict)
	assert.Empty(t, c.Checker)
}

func TestACheckerSpeaksOnceUnlessItHasMoreToSay(t *testing.T) {
	color.NoColor = true
	pass := check.Finding{Checker: "coverage", Verdict: check.Pass}
	little := check.Finding{Checker: "coverage", Verdict: check.Inconclusive, Reason: "too little"}
	other := check.Finding{Checker: "model", Verdict: check.Pass}
	for _, x := range []struct {
		findings []check.Finding
		want     string
	}{
		{[]check.Finding{pass, other, pass}, "  coverage: pass\n  model: pass\n"},
		{[]check.Finding{pass, other, little}, "  model: pass\n  coverage: inconclusive\n    too little\n"},
		{[]check.Finding{{Checker: "inside", Verdict: check.Pass}}, "  invariants: pass\n"},
		{[]check.Finding{{Checker: "inside", Verdict: check.Violation, Reason: "two leaders"}}, "  invariant violated\n    two leaders\n"},
		{[]check.Finding{little, pass, little}, "  coverage: inconclusive\n    too little\n  coverage: inconclusive\n    too little\n"},
	} {
		var out bytes.Buffer
		report.WriteFindings(&out, matrix.Cell{}, x.findings)
		assert.Equal(t, x.want, out.String())
	}
}

func TestThePictureIsWellFormed(t *testing.T) {
	var out bytes.Buffer
	sample().WriteSVG(&out)
	assert.Contains(t, out.String(), "fails→04")
	assert.Contains(t, out.String(), "prefers-color-scheme: dark")
}

func TestThePictureInTheDocumentsIsThatOfThePlan(t *testing.T) {
	var out bytes.Buffer
	quick().WriteSVG(&out)
	const file = "../../../docs/assets/matrix.svg"
	if os.Getenv("UPDATE") != "" {
		require.NoError(t, os.WriteFile(file, out.Bytes(), 0o644))
	}
	assert.True(t, out.String() == testdir.Text(t, file), "redraw it: go run ./harness list -svg docs/assets/matrix.svg")
}
