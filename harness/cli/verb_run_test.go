package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
)

func TestWhereNothingIsAskedNothingIsRun(t *testing.T) {
	for _, args := range [][]string{
		{"run", "-scenario", "multi-key", "-steps", "1"},
		{"matrix", "-scenario", "multi-key", "-steps", "1"},
		{"matrix", "-scenario", "baseline", "-steps", "4", "-world", "sim"},
		{"list", "-scenario", "multi-key", "-steps", "1"},
		{"list", "-scenario", "nope"},
		{"list", "-steps", "0"},
	} {
		assert.Equal(t, cmdline.ExitUsage, Run(t.Context(), args), "%q", args)
	}
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"list", "-scenario", "multi-key", "-steps", "2-3"}))
}

func TestAPageIsDrawnOfAKeyThatIsThere(t *testing.T) {
	const run = "../../docs/runs/03-kill-restart.jsonl"
	page := filepath.Join(t.TempDir(), "page.html")
	for _, args := range [][]string{
		{"judge", "-html", page, run},
		{"judge", "-html", page, "-key", "nowhere", run},
		{"judge", "-key", "k1", run},
		{"judge", "-html", page, "-key", "k1", run, run},
	} {
		assert.Equal(t, cmdline.ExitUsage, Run(t.Context(), args), "%q", args)
		assert.NoFileExists(t, page)
	}
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"judge", "-html", page, "-key", "k1", run}))
	info, err := os.Stat(page)
	require.NoError(t, err)
	assert.NotZero(t, info.Size())
}

func TestAListOfKeysEnds(t *testing.T) {
	assert.Equal(t, `"a", "b c"`, enumerate([]string{"a", "b c"}))
	assert.Contains(t, enumerate(make([]string, 100)), ", and 70 more")
}

func TestOfSeveralSeedsABrokenGuaranteeIsToldBeforeAnInconclusiveRun(t *testing.T) {
	good := result.Cell{Seed: 1, Expected: "pass", Verdict: "pass", OK: true}
	inconclusive := result.Cell{Seed: 2, Expected: "pass", Verdict: "inconclusive"}
	broken := result.Cell{Seed: 3, Expected: "pass", Verdict: "violation"}
	require.Equal(t, broken, result.Worst([]result.Cell{good, inconclusive, broken}))
	require.Equal(t, inconclusive, result.Worst([]result.Cell{good, inconclusive}))
}

func TestOfSeveralSeedsACellThatHasRunIsTold(t *testing.T) {
	notApplicable := result.Cell{Column: "01", Expected: string(matrix.NA)}
	good := result.Cell{Column: "05", Expected: "pass", Verdict: "pass", OK: true}
	require.Equal(t, good, result.Worst([]result.Cell{notApplicable, good}))
}

func TestARunAndItsPageSayThatARedCellIsAWeakerVariant(t *testing.T) {
	for name, weaker := range map[string]bool{"write-skew": true, "plane-dies": true, "kill-restart": false} {
		s, err := findScenario(name)
		require.NoError(t, err)
		red := s.Cells[slices.IndexFunc(s.Cells, func(c matrix.Cell) bool { return c.Expect == matrix.Fails })]
		findings := []check.Finding{{Checker: red.Checker, Verdict: check.Violation}}
		cell := result.New(s.Name, red, 1, findings)
		assert.NotContains(t, briefly(cell), "✗", "make try prints this line just before “Solved”")
		var narrative strings.Builder
		conclude(&narrative, cell, "")
		for _, text := range []string{narrative.String(), briefly(cell), about(red, findings).Expected} {
			assert.Equal(t, weaker, strings.Contains(text, "deliberately weaker variant"), "%s: %s", name, text)
		}
	}
}

func TestABriefNarrativeTellsOnlyWhatBroke(t *testing.T) {
	fault := history.Event{Kind: history.Note, Text: "n1 is killed"}
	passed := history.Event{Kind: history.Seen, Text: "a key may have 1 KiB"}
	h := history.History{Events: []history.Event{limits.Values{"journal.spacing": 1024}.Event(), passed, fault}}
	open := check.Finding{Checker: "durability", Verdict: check.Inconclusive}
	broken := check.Finding{Checker: "inside", Verdict: check.Violation}

	told, findings := essentials(h, []check.Finding{open, {Checker: "versions", Verdict: check.Pass}, broken})
	assert.Equal(t, []history.Event{fault}, told.Events)
	assert.Equal(t, []check.Finding{broken}, findings)

	_, findings = essentials(h, []check.Finding{open})
	assert.Equal(t, []check.Finding{open}, findings, "if nothing is broken, it must say why there is no verdict")
}

func TestABrokenGuaranteeIsNamedByItsCode(t *testing.T) {
	h := history.History{Events: []history.Event{
		{Kind: history.Broken, Node: "rest", Text: "n1: a counter is not zero"},
		{Kind: history.Broken, Node: "inside", Code: "stated lag", Text: "any words"},
	}}
	require.Equal(t, "stated lag", guaranteeOf(h, "inside"))
	require.Equal(t, "rest", guaranteeOf(h, "rest"))
	require.Equal(t, "linearizability", guaranteeOf(h, "linearizability"))
}
