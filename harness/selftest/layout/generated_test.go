package layout_test

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestRefreshCopiesTheChangedFileAndLosesNoChange(t *testing.T) {
	const stages = "solutions/from-scratch/"
	dir := tinyCourse(t, map[string]string{stages + "copies.txt": "# a remark\n\na b c\n", stages + "a": "", stages + "b": "", stages + "c": ""})
	said, status := typeInCourse(t, dir, "git init -q; git add .; git -c user.name=a -c user.email=a@b commit -qm x; echo new >"+stages+"b; sh harness/scripts/copies.sh")
	require.Zero(t, status, said)
	assert.Equal(t, "new\nnew\nnew", output(t, dir+"/"+stages, "cat", "a", "b", "c"))

	said, status = typeInCourse(t, dir, "echo other >"+stages+"c; sh harness/scripts/copies.sh")
	assert.NotZero(t, status, said)
	assert.Equal(t, "new\nnew\nother", output(t, dir+"/"+stages, "cat", "a", "b", "c"))
}

func TestRefreshSpreadsACommittedChangeOrRefuses(t *testing.T) {
	const stages = "solutions/from-scratch/"
	const commit = "; git add .; git -c user.name=a -c user.email=a@b commit -qm x; "
	for changes, want := range map[string]string{
		"echo new >c" + commit:                            "new\nnew\nnew",
		"echo new >c" + commit + "rm a; ":                 "new\nnew\nnew",
		"echo new >c" + commit + "echo newer >c; ":        "newer\nnewer\nnewer",
		"echo new >c" + commit + "echo other >a; ":        "other\nold\nnew",
		"echo new >c" + commit + "echo other >a" + commit: "other\nold\nnew",
	} {
		dir := tinyCourse(t, map[string]string{stages + "copies.txt": "a b c\n", stages + "a": "old\n", stages + "b": "old\n", stages + "c": "old\n"})
		said, status := typeInCourse(t, dir, "git init -q"+commit+"cd "+stages+"; "+changes+"cd ../..; sh harness/scripts/copies.sh")
		assert.Equal(t, want, output(t, dir+"/"+stages, "cat", "a", "b", "c"), changes)
		assert.Equal(t, strings.Contains(want, "old"), status != 0, "%s: %s", changes, said)
	}
}

var drawnPicture = regexp.MustCompile(`(?ms)^<!-- drawn:.*?\]\(([^)]+)\.svg\)`)

func TestDrawnPicturesAreMarkedAsGenerated(t *testing.T) {
	files := repository(t).Names
	marked := strings.Fields(output(t, root, "git", "ls-files", ":(attr:linguist-generated)"))
	for _, page := range files {
		if path.Ext(page) != ".md" {
			continue
		}
		for _, m := range drawnPicture.FindAllStringSubmatch(testdir.Text(t, path.Join(root, page)), -1) {
			picture := path.Join(path.Dir(page), m[1]) + ".svg"
			assert.True(t, slices.Contains(marked, picture), "add to .gitattributes: %s linguist-generated", picture)
		}
	}
}
