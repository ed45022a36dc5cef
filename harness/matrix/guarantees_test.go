package matrix_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/testdir"
)

var (
	guaranteeRow = regexp.MustCompile(`(?m)^\| (.+) \| (.+) \|$`)
	quotedName   = regexp.MustCompile("`([^`]+)`")
	testName     = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)\w+)\(`)
	flagName     = regexp.MustCompile(`(?m)^  (-[\w-]+)`)
)

// guarantees returns the root of the repository, and the sections of guarantees.md: one for each step.
func guarantees(t *testing.T) (root string, sections []string) {
	t.Helper()
	root, err := real.Root(".")
	require.NoError(t, err)
	text := testdir.Text(t, filepath.Join(root, "harness", "matrix", "guarantees.md"))
	sections = strings.Split(text, "\n## ")[1:]
	require.Len(t, sections, 8)
	return root, sections
}

// checkers returns the names of all cells, as in "split × 05", and of all tests.
func checkers(t *testing.T, root string) map[string]bool {
	t.Helper()
	known := map[string]bool{}
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			known[s.Name+" × "+c.Column] = c.Expect != matrix.NA
		}
	}

	for _, dir := range []string{"steps", "harness", "exercises"} {
		for name, text := range testdir.Files(t, filepath.Join(root, dir)) {
			if !strings.HasSuffix(name, "_test.go") {
				continue
			}
			for _, m := range testName.FindAllStringSubmatch(text, -1) {
				known[m[1]] = true
			}
		}
	}
	return known
}

func TestEveryGuaranteeNamesACellOrATestThatExists(t *testing.T) {
	root, sections := guarantees(t)
	known := checkers(t, root)
	for _, section := range sections {
		for _, row := range guaranteeRow.FindAllStringSubmatch(section, -1)[1:] { // the first is the heading
			names := quotedName.FindAllStringSubmatch(row[2], -1)
			assert.NotEmpty(t, names, "nothing checks that %s", row[1])
			for _, name := range names {
				assert.True(t, known[name[1]], "harness/matrix/guarantees.md names %s, which is neither a cell nor a test", name[1])
			}
		}
	}
}

func TestEveryFlagOfAStepIsAmongTheGuaranteesAndInTheReference(t *testing.T) {
	root, sections := guarantees(t)
	reference := testdir.Text(t, filepath.Join(root, "docs/flags-and-routes.md"))
	var steps []string
	for _, section := range sections {
		name, _, _ := strings.Cut(section, "\n")
		steps = append(steps, "steps/"+name)
	}
	programs, err := real.Builder{Root: root}.Build(t.Context(), steps...)
	require.NoError(t, err)

	var named []string // the words in backticks, in this step and all earlier ones
	for i, section := range sections {
		for _, m := range quotedName.FindAllStringSubmatch(section, -1) {
			named = append(named, strings.Fields(m[1])...)
		}
		help, err := exec.CommandContext(t.Context(), programs[steps[i]], "-h").CombinedOutput()
		require.NoError(t, err)
		flags := flagName.FindAllStringSubmatch(string(help), -1)
		require.True(t, i == 0 || len(flags) > 0, "the help of %s lists no flags", steps[i])
		for _, flag := range flags {
			assert.True(t, slices.Contains(named, flag[1]), "%s has the flag %s: add its guarantee to harness/matrix/guarantees.md", steps[i], flag[1])
			inRow := regexp.MustCompile("(?m)^\\| .*`" + flag[1] + "[ `]")
			assert.True(t, inRow.MatchString(reference), "%s has the flag %s: add a row to docs/flags-and-routes.md", steps[i], flag[1])
		}
	}
}
