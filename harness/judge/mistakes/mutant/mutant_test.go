package mutant

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func namesOf(t *testing.T, s Source) (names []string) {
	all, err := s.mutantsBeyond(nil, anyName)
	require.NoError(t, err)
	for _, m := range all {
		names = append(names, m.Name)
	}
	return names
}

func TestEveryEntryOfTheListsNamesAMutantAndHasItsReason(t *testing.T) {
	for _, subject := range append(Parts(), Subject{}) {
		unmatched, err := subject.Harmless()
		require.NoError(t, err)
		if subject.Part == "" {
			left, err := LeftToTheJudge()
			require.NoError(t, err)
			maps.Copy(unmatched, left)
		}
		listed, err := subject.mutantsNamed("../../../..", func(name string) bool { return unmatched[name] != "" })
		require.NoError(t, err)
		for _, m := range listed {
			delete(unmatched, m.Name)
		}
		assert.Empty(t, unmatched, "the lists of %s name mutants that do not exist", subject)
	}
}

func TestEveryListBelongsToASubject(t *testing.T) {
	var known []string
	for _, subject := range append(Parts(), Subject{}) {
		known = append(known, filepath.Base(subject.ListFile()))
	}
	lists, err := fs.Glob(harmlessLists, "*")
	require.NoError(t, err)
	assert.Subset(t, known, lists)
}

func TestAListNeedsOneReasonForEachName(t *testing.T) {
	reasons, err := ParseList("# A comment.\n\na\nb\n\tIt is\n\tfine.\n")
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"a": "It is fine.", "b": "It is fine."}, reasons)

	for _, wrong := range []string{"a\n", "a\n\nb\n\tFine.", "a\n\tFine.\nb", "a\n\tFine.\n\na\n\tFine."} {
		_, err := ParseList(wrong)
		assert.Error(t, err, wrong)
	}
}

const counting = `
func count(n, most int) int {
	for i := 0; i < most; i++ { // without i++, this cannot be parsed
		n++
	}
	if n == 0 || most == 0 {
		n++
	}
	return min(n-1, most)
}
`

func TestMutantsAreNamedByWhatTheyChange(t *testing.T) {
	want := []string{
		"a.go count: i < most -> i <= most",
		"a.go count: n++ -> nothing",
		"a.go count: n == 0 || most == 0 -> false",
		"a.go count: n == 0 || most == 0 -> true",
		"a.go count: n == 0 -> false",
		"a.go count: most == 0 -> false",
		"a.go count: n++ -> nothing (2)",
		"a.go count: min(n-1, most) -> n-1",
		"a.go count: min(n-1, most) -> most",
		"a.go count: n-1 -> n",
	}
	assert.Equal(t, want, namesOf(t, Source{"a.go": "package main" + counting}))
	assert.Subset(t, namesOf(t, Source{"a.go": "package main\nfunc other(n int) { n++ }" + counting}), want, "after an edit above")
	assert.Empty(t, namesOf(t, Source{givenFile: "package main" + counting}))
}

func TestOnlyTheLinesThatAPartAddsAreMutated(t *testing.T) {
	base := Source{"a.go": "package main\nfunc f(n int) {\nn++\nn--\nn = 1\n}", "b.go": "package main" + counting}
	part := maps.Clone(base)
	part["a.go"] = "package main\nfunc f(n int) {\nn++\nn--\nn++\nn = 2\n}"
	part["c.go"] = "package main\nfunc g(n int) { n-- }"
	all, err := part.mutantsBeyond(base, anyName)
	require.NoError(t, err)
	var names []string
	for _, m := range all {
		names = append(names, m.Name)
	}
	assert.Equal(t, []string{"a.go f: n++ -> nothing (2)", "a.go f: n = 2 -> nothing", "c.go g: n-- -> nothing"}, names)
}

func TestAMutantThatDoesNotCompileIsLeftOut(t *testing.T) {
	assert.Empty(t, namesOf(t, Source{"a.go": "package main\nfunc f() int { panic(0) }"}))

	_, err := Source{"a.go": "package main\nfunc f() int {}"}.mutantsBeyond(nil, anyName)
	assert.ErrorContains(t, err, "does not compile")
}

func TestWriteLeavesAnExistingFolderAlone(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "mine")
	require.NoError(t, Source{"a.go": "first"}.Write(dir))
	require.ErrorIs(t, Source{"a.go": "second"}.Write(dir), os.ErrExist)
	assert.Equal(t, "first", testdir.Text(t, filepath.Join(dir, "a.go")))
}
