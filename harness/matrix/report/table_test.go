package report_test

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/fatih/color"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/check"
)

// quick returns the matrix that make matrix ought to print.
func quick() *report.Matrix {
	all := matrix.All()
	for i := range all {
		all[i] = all[i].Once()
	}
	return report.Plan(all)
}

// printed returns the table, the legend and the reasons, without colour.
func printed(m *report.Matrix) string {
	color.NoColor = true
	var out bytes.Buffer
	m.WriteGrid(&out)
	m.WriteLegend(&out)
	m.WriteReasons(&out)
	return out.String()
}

func TestTheMatrixFitsATerminalOf100Columns(t *testing.T) {
	wrong := &report.Matrix{}
	long := strings.Repeat("a long reason ", 20)
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			cell := result.New(s.Name, c, math.MaxUint64, []check.Finding{{Checker: "model", Verdict: check.Violation, Reason: long}})
			cell.Undecided = long
			wrong.Add(cell)
		}
	}
	for name, m := range map[string]*report.Matrix{"quick": quick(), "full": report.Plan(matrix.All()), "all wrong": wrong} {
		for line := range strings.SplitSeq(printed(m), "\n") {
			require.LessOrEqual(t, utf8.RuneCountInString(line), 100, "%s: %s", name, line)
		}
	}
}

func TestAMatrixInPartsShowsEveryCellBelowItsStep(t *testing.T) {
	color.NoColor = true
	m := quick()
	var out bytes.Buffer
	m.WriteGrid(&out)
	parts := strings.Split(out.String(), "\n\n")
	require.Len(t, parts, 2)
	for _, c := range m.Cells {
		if c.Look() == result.Blank {
			continue
		}
		heading := " " + matrix.Heading(c.Column)
		part := parts[slices.IndexFunc(parts, func(p string) bool { return strings.Contains(p, heading) })]
		row := regexp.MustCompile("(?m)^" + c.Scenario + " .*").FindString(part)
		require.NotEmpty(t, row, "%s × %s", c.Scenario, c.Column)
		below := string([]rune(row)[strings.Index(part, heading):])
		assert.True(t, strings.HasPrefix(below, " "+c.Mark()), "%s × %s: %s", c.Scenario, c.Column, row)
	}
}

func TestTheLegendCountsEachCellOnce(t *testing.T) {
	color.NoColor = true
	m := quick()
	var grid, legend strings.Builder
	m.WriteGrid(&grid)
	m.WriteLegend(&legend)
	for _, sign := range []string{"✓", "✗", "*", "–"} {
		counts := regexp.MustCompile(regexp.QuoteMeta(sign) + `.*\((\d+)\)`)
		sum := 0
		for _, match := range counts.FindAllStringSubmatch(legend.String(), -1) {
			n, err := strconv.Atoi(match[1])
			require.NoError(t, err)
			sum += n
		}
		assert.Positive(t, sum, sign)
		assert.Equal(t, strings.Count(grid.String(), sign), sum, sign)
	}
}

func TestAPlannedFailureIsExplainedOnce(t *testing.T) {
	m := report.Plan(matrix.All())
	text := strings.Join(strings.Fields(printed(m)), " ")
	reasons := map[string][]string{}
	for _, c := range m.Cells {
		if c.Look() == result.Planned && !slices.Contains(reasons[c.Scenario], c.Why) {
			reasons[c.Scenario] = append(reasons[c.Scenario], c.Why)
			assert.Equal(t, 1, strings.Count(text, c.Why), c.Why)
		}
	}
	for name, different := range reasons {
		want := 1
		if name == "power-loss" { // a mapped file is damaged, whereas a map in memory is gone
			want = 2
		}
		assert.Len(t, different, want, "%s: steps that fail for one reason must give it in the same words", name)
	}
	assert.Contains(t, text, "many-keys × 01, 02, 03, 04, 05 The map")
	assert.Contains(t, text, "leader-paused × 05, 06; split × 05, 06 Split brain")
}

func TestARedCellUnderTheStepThatFixesItIsCalledAWeakerVariant(t *testing.T) {
	m := quick()
	var picture bytes.Buffer
	m.WriteSVG(&picture)
	for _, text := range []string{printed(m), picture.String()} {
		assert.Equal(t, 3, strings.Count(text, "✗ fails→07* sim"))
		assert.Equal(t, 3, strings.Count(text, "✗ fails→08* sim"))
		assert.Regexp(t, `\* +a deliberately weaker variant`, text)
	}
	assert.Contains(t, printed(m), "write-skew × 08\n      A deliberately weaker variant of step 08.")

	picture.Reset()
	sample().WriteSVG(&picture)
	assert.NotContains(t, printed(sample())+picture.String(), "weaker", "a later step fixes this one")
}
