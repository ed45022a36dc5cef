package steptest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/matrix/batch"
	"zeyrho/harness/internal/sys/testdir"
	"zeyrho/harness/lab/slow"
	"zeyrho/harness/zoo"
)

// deletion is one change under “Break it” on a step's page. Package listings compares its lines with the bug's.
type deletion struct {
	step, function, says, file string
	bug                        zoo.Bug
}

var deletionOnPage = regexp.MustCompile("(?s)from `(\\w+)`:.*?(harness/zoo/bugs/\\S+).*?```text\n(.*?)```.*?`git restore (\\S+)`")

func deletions(t *testing.T) (all []deletion) {
	bugs, err := zoo.Bugs()
	require.NoError(t, err)
	for _, step := range steps() {
		page := testdir.Text(t, filepath.Join(root, "steps", feature.Dir(step), "README.md"))
		_, section, _ := strings.Cut(page, "\n## Break it\n")
		found := deletionOnPage.FindAllStringSubmatch(section, -1)
		require.Len(t, found, 2, "“Break it” of step %s", step)
		for _, m := range found {
			i := slices.IndexFunc(bugs, func(b zoo.Bug) bool { return b.File == m[2] })
			require.NotEqual(t, -1, i, m[2])
			all = append(all, deletion{step: step, function: m[1], bug: bugs[i], says: strings.TrimSpace(m[3]), file: m[4]})
		}
	}
	return all
}

func TestEachPageSaysWhereToDeleteAndWhatToRestore(t *testing.T) {
	for _, d := range deletions(t) {
		assert.NotContains(t, testdir.Text(t, filepath.Join(root, d.bug.File)), "\n+", "it must only delete")
		require.Len(t, d.bug.Edits, 1, d.bug.File)
		edit := d.bug.Edits[0]
		f, err := zoo.Find(root, edit.In)
		require.NoError(t, err)
		assert.Equal(t, d.function, f.Decl.Name.Name)
		assert.Equal(t, filepath.Join(root, d.file), f.File)
		assert.NoError(t, f.Replace(edit.Old, edit.New), d.bug.File)
	}
}

func TestEachDeletionEndsAsItsPageSays(t *testing.T) {
	if !slow.Full() {
		t.Skip("runs the scenarios of every step twice: FULL=1")
	}
	all := deletions(t)
	var bugs []zoo.Bug
	for _, d := range all {
		bugs = append(bugs, d.bug)
	}
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	overlay, stale, err := zoo.Plant(repository, t.TempDir(), bugs)
	require.NoError(t, err)
	require.Empty(t, stale)
	t.Chdir(repository)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+overlay)

	for _, d := range all {
		t.Run(d.bug.ID, func(t *testing.T) {
			t.Setenv(zoo.Variable, d.bug.ID)
			var said strings.Builder
			run := tester{step: d.step, flags: batch.Flags{Seed: 1, Seeds: 1}, out: &said}
			require.NoError(t, run.run(t.Context()))
			t.Log(said.String())
			assert.True(t, strings.Contains(said.String(), d.says), "the page quotes:\n%s", d.says)
		})
	}
}
