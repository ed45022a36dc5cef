package tool

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
)

func TestEveryTestThatAHintNamesExists(t *testing.T) {
	const repository = "../../.."
	all, err := exercise.All(repository)
	require.NoError(t, err)
	found := 0
	for _, e := range all {
		dir := filepath.Join(repository, e.Package)
		for _, name := range slices.Concat(namedInHints(repository, e)...) {
			found++
			if number, ok := strings.CutPrefix(name, "TestConversations/"); ok {
				files, _ := filepath.Glob(filepath.Join(dir, "testdata", number+"*"))
				assert.NotEmpty(t, files, "%s: there is no %s", e.ID, name)
				continue
			}
			_, err := sh(`grep -q "^func $2" "$1"/*_test.go`, dir, name)
			assert.NoError(t, err, "%s: there is no %s", e.ID, name)
		}
	}
	assert.NotZero(t, found)
}

func TestHintsThatAnEarlierReleaseCountedStaySeen(t *testing.T) {
	for name, c := range map[string]struct{ notes, next string }{
		"a count":                {"hints=2", "Hint 3 of 5"},
		"a count for each part":  {"hints=2 hints-after-2=2", "Hint 5 of 5"},
		"only a later part":      {"hints=0 hints-after-2=2", "Hint 1 of 5"},
		"the numbers of today's": {"hints=0,1,3", "Hint 2 of 5"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			const page = "exercises/01-a/1-hi/README.md"
			d.write(page, contents(t, page)+strings.Repeat("\n<details><summary>Hint</summary>\n\nSmile.\n\n</details>\n", 4))
			d.run("git", "init", "-q", "-b", "main")
			d.commit()
			d.do("1.1")
			for note := range strings.FieldsSeq(c.notes) {
				key, value, _ := strings.Cut(note, "=")
				d.run("git", "config", "branch.exercise/1.1."+key, strings.ReplaceAll(value, ",", " "))
			}
			require.Contains(t, d.do("hint"), c.next)
		})
	}
}
