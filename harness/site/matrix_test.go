package site_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/testdir"
)

func TestTheMatrixShowsTenQuestionsAndFoldsTheRest(t *testing.T) {
	page := convert(t, map[string]string{"docs/a.md": "![The matrix](assets/matrix.svg)\n"})("a.md")
	shown, folded, ok := strings.Cut(page, "<details>")
	require.True(t, ok)
	assert.Equal(t, 10, strings.Count(shown, `<th scope="row">`))
	assert.Regexp(t, `acknowledged write still there\? <code>kill-restart</code></th><td class="planned"[^>]*>✗<span> fails</span>→04</td><td class="good">`, shown)
	assert.Regexp(t, `<code>write-skew</code></th>(<td>–</td>){8}<td[^>]*>✗<span> fails</span>→08\*</td></tr>`, folded, "a weaker variant is marked")
	for _, sc := range matrix.All() {
		assert.Equal(t, 1, strings.Count(page, "? <code>"+sc.Name+"</code>"), "%s has one row, with its question", sc.Name)
	}
}

func TestEachStepOnTheLastPageIsTheFirstToPassItsTest(t *testing.T) {
	page := testdir.Text(t, "../../docs/last-page.md")
	rows := regexp.MustCompile("(?m)^\\| (0\\d) \\|.*\\| `(.+)` \\|$").FindAllStringSubmatch(page, -1)
	require.Len(t, rows, 8)
	all := matrix.All()
	for _, row := range rows {
		step, name := row[1], row[2]
		i := slices.IndexFunc(all, func(sc matrix.Scenario) bool { return sc.Name == name })
		require.NotEqual(t, -1, i, "there is no scenario %s", name)
		passes := map[string]bool{}
		for _, cell := range report.Plan(all[i : i+1]).Cells {
			if slices.Contains(feature.Columns(), cell.Column) && cell.Look() == result.Good {
				passes[feature.Step(cell.Column)] = true
			}
		}
		for _, column := range feature.Columns() {
			other := feature.Step(column)
			assert.Equal(t, other >= step, passes[other], "%s in step %s", name, other)
		}
	}
}
