package tool

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/saved"
)

// bundle returns a file with some commits of a clone. The student first types setUp.
func (d desk) bundle(clone, setUp, commits string) string {
	file := filepath.Join(d.TempDir(), "ada.bundle")
	d.run("env", "EMAIL=a@b", "sh", "-ec", `cd "$1"; `+setUp+`; git bundle create -q "$2" "$3"`, "sh", clone, file, commits)
	return file
}

func TestASmallBundleIsGradedAlsoAfterAnUpdate(t *testing.T) {
	const added = "origin/trunk..exercise/1.1"
	d := newTeachersDesk(t)
	right, wrong := d.handIn("true", `"hel" + "lo"`), d.handIn("true", `"hi"`)
	withNotes := d.handIn("echo mine >notes; git add notes; git commit -qm 'a commit of her own'", `"hel" + "lo"`)
	small, whole := d.bundle(right, "true", added), d.bundle(right, "true", "exercise/1.1")
	require.Less(t, len(contents(t, small)), len(contents(t, whole))/2)

	d.commitFile("steps/01-a/greet/bye_test.go", "package greet\n")
	pulled := d.bundle(right, "git fetch -q", added)
	merged := d.bundle(right, "git merge -q --no-edit origin/trunk", added)

	table := filepath.Join(t.TempDir(), "marks.csv")
	d.run(d.tool, "grade", "-csv", table, "-bom", "1.1", small, whole, pulled, merged, d.bundle(withNotes, "true", added), d.bundle(wrong, "true", added))
	text, hasMark := strings.CutPrefix(contents(t, table), saved.Mark)
	require.True(t, hasMark)
	var verdicts []string
	for _, row := range readTable(t, text)[1:] {
		verdicts = append(verdicts, row[2])
	}
	require.Equal(t, []string{"solved", "solved", "solved", "solved", "solved", "not yet"}, verdicts)
}

func TestASmallBundleOfAnotherHistorySaysWhereToGradeIt(t *testing.T) {
	d := newTeachersDesk(t)
	clone := d.handIn("git checkout -q --orphan copy; git commit -qm 'a new history'", `"hel" + "lo"`)
	small, whole := d.bundle(clone, "true", "copy..exercise/1.1"), d.bundle(clone, "true", "exercise/1.1")
	other := filepath.Join(t.TempDir(), "essay.txt")
	require.NoError(t, os.WriteFile(other, []byte("no bundle"), 0o644))
	require.Regexp(t, `(?s)"not judged".*the repository that the class cloned.*"solved".*"not judged".*Git cannot fetch`,
		d.run(d.tool, "grade", "1.1", "-json", small, whole, other))
}
