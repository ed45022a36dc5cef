package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/testdir"
)

func TestStepsAreNumbersRangesAndLists(t *testing.T) {
	for text, want := range map[string][]string{
		"":              {"01", "02", "03", "04", "05", "06", "07-controlplane", "07-election", "08"},
		"2":             {"02"},
		"02":            {"02"},
		"1-3":           {"01", "02", "03"},
		"1,3":           {"01", "03"},
		"6-7":           {"06", "07-controlplane", "07-election"},
		"7-election":    {"07-election"},
		"1,07-election": {"01", "07-election"},
	} {
		got, err := parseSteps(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, got, text)
	}
	for _, text := range []string{"0", "9", "3-1", "x", "1-", "-1", ",", "1;3", "7-", "7-elections", "-election"} {
		_, err := parseSteps(text)
		assert.ErrorContains(t, err, "1 to 8", text)
	}
}

func TestACommandLineThatMakesNoSenseIsRefused(t *testing.T) {
	for _, args := range [][]string{
		{"dance"},
		{"matrix", "stray"},
		{"matrix", "-frobnicate"},
		{"matrix", "-steps", "9"},
		{"matrix", "-seeds", "0"},
		{"matrix", "-world", "flat"},
		{"matrix", "-scenario", "basline"},
		{"step"},
		{"step", "9"},
		{"step", "1-3"},
		{"step", "1", "2"},
		{"step", "1", "-seeds", "0"},
		{"run"},
		{"replay", "-scenario", "baseline"},
		{"explore", "stray"},
		{"crash", "-states", "many"},
		{"judge"},
		{"judge", "no-such-file"},
	} {
		assert.Equal(t, cmdline.ExitUsage, Run(t.Context(), args), "%q", args)
	}
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), nil))
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"matrix", "-h"}))
}

func TestACellIsRunAndJudgedAgain(t *testing.T) {
	dir := t.TempDir()
	t.Chdir("../..")
	file := filepath.Join(dir, "cells.json")
	status := Run(t.Context(), []string{"matrix", "-scenario", "kill-restart", "-steps", "1", "-seed", "7", "-json", file, "-keep", dir})
	assert.Equal(t, cmdline.ExitOK, status, "red as planned is as expected")
	var m report.Matrix
	require.NoError(t, json.Unmarshal([]byte(testdir.Text(t, file)), &m))
	require.Len(t, m.Cells, 1)
	c := m.Cells[0]
	assert.True(t, m.OK)
	assert.Equal(t, "violation", c.Verdict)
	assert.Equal(t, "durability", c.Checker)
	assert.EqualValues(t, 7, c.Seed)
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"judge", c.History}))
}

func TestExploreAndCrashEndAsTheDriverDoes(t *testing.T) {
	for line, want := range map[string]int{
		"explore -what lost-update -story":      cmdline.ExitOK,
		"explore -what lost-update":             cmdline.ExitViolation,
		"explore -what nothing":                 cmdline.ExitUsage,
		"crash -states 50 -story":               cmdline.ExitOK,
		"crash -what lying-sync -shrink -story": cmdline.ExitViolation,
	} {
		assert.Equal(t, want, Run(t.Context(), strings.Fields(line)), line)
	}
}

func TestTheExitStatusIsThatOfTheWorstCell(t *testing.T) {
	pass := result.Cell{Expected: string(matrix.Pass), Verdict: "pass", OK: true}
	broken := result.Cell{Expected: string(matrix.Pass), Verdict: "violation"}
	blind := result.Cell{Expected: string(matrix.Fails), Verdict: "pass"}
	inconclusive := result.Cell{Expected: string(matrix.Pass), Verdict: "inconclusive"}
	for _, x := range []struct {
		cells []result.Cell
		want  int
	}{
		{[]result.Cell{pass}, cmdline.ExitOK},
		{[]result.Cell{inconclusive, pass}, cmdline.ExitInconclusive},
		{[]result.Cell{broken, inconclusive}, cmdline.ExitViolation},
		{[]result.Cell{pass, blind}, cmdline.ExitViolation},
	} {
		assert.Equal(t, x.want, result.Status(x.cells))
	}
}
