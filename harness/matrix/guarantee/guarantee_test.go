package guarantee

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/matrix"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/testdir"
)

func TestEveryCheckerOfTheMatrixHasWords(t *testing.T) {
	onlyEvidence := []string{"coverage", "evidence", "holder", "moved", "paused"} // these never see a violation
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			for _, checker := range c.Checkers {
				if name := checker(&history.History{}).Checker; name != inside && !slices.Contains(onlyEvidence, name) {
					require.NotEmpty(t, find(name).Harm, "add the checker %q of %s to checkers.go", name, s.Name)
				}
			}
		}
	}
}

func TestEveryInvariantHasWords(t *testing.T) {
	call := regexp.MustCompile(`\b(?:fail|breach)\("([^"]+)"`)
	for _, dir := range []string{"../engines/clustersim", "../audit"} {
		found := 0
		for file, text := range testdir.Files(t, dir) {
			for _, m := range call.FindAllStringSubmatch(text, -1) {
				found++
				assert.NotEmpty(t, find(m[1]).Harm, "add %q of %s to invariants.go", m[1], file)
			}
		}
		assert.Positive(t, found, dir)
	}
}

func TestEverySectionExists(t *testing.T) {
	sections := map[string]bool{}
	for _, g := range slices.Concat(checkers, invariants) {
		for _, column := range feature.Columns() {
			sections[g.Section("", column)] = true
		}
	}
	for scenario, section := range sectionOfScenario {
		assert.NotEmpty(t, matrix.Find(scenario).Cells, scenario)
		sections["docs/"+section] = true
	}
	for section := range sections {
		file, anchor, _ := strings.Cut(section, "#")
		headings := regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(testdir.Text(t, "../../../"+file), -1)
		isHeading := slices.ContainsFunc(headings, func(m []string) bool { return change.Anchor(m[1]) == anchor })
		assert.True(t, anchor == "" || isHeading, section)
	}
}

func TestNobodyIsSentToALaterChapter(t *testing.T) {
	assert.Equal(t, "docs/"+theOrder, find("durability").Section("months-of-writes", "04"))
	assert.Equal(t, "docs/"+quorums, find("durability").Section("split", "06"))
	assert.Equal(t, "docs/03-server.md", find("bounds").Section("overload", "03"))
}
