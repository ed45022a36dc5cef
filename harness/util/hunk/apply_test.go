package hunk_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/hunk"
)

func apply(t *testing.T, file, text, diff string, fuzz hunk.Fuzz) (string, error) {
	_, hunks, err := hunk.Parse("@@ " + file + " @@\n" + diff)
	require.NoError(t, err)
	return hunks[0].Apply(text, fuzz)
}

func TestAHunkAppliesOnlyWithEnoughFuzz(t *testing.T) {
	for name, c := range map[string]struct {
		needs            hunk.Fuzz
		text, diff, want string
	}{
		"the same lines":        {hunk.Exact, "a\nb\nc\n", " a\n-b\n+x\n c\n+y", "a\nx\nc\ny\n"},
		"a wildcard":            {hunk.Exact, "f(a, b)\nc\n", " f(…)\n-c", "f(a, b)\n"},
		"only a comment":        {hunk.Exact, "// a\n// b\nc\n", "-// b\n+// x", "// a\n// x\nc\n"},
		"the closest match":     {hunk.Exact, "\t}\n} // end\n}\n", " }\n+x", "\t}\n} // end\n}\nx\n"},
		"other spaces":          {hunk.IgnoreSpace, "\ta  b\nc\n", " a b\n-  c\n+x", "\ta  b\nx\n"},
		"a trailing comment":    {hunk.IgnoreComments, "a() // new\nb()\n", " a() // old\n-b() // gone\n+c() // added", "a() // new\nc() // added\n"},
		"a longer comment":      {hunk.IgnoreComments, "// now two\n// lines\nb()\n", "+a()\n // one line\n b()", "a()\n// now two\n// lines\nb()\n"},
		"a shorter comment":     {hunk.IgnoreComments, "a()\n// one line\nb()\n", "-// once two\n-// lines\n b()", "a()\nb()\n"},
		"a new comment":         {hunk.IgnoreComments, "a()\n// about b\nb()\n// about c\nc()\n", " a()\n-b()\n c()", "a()\n// about c\nc()\n"},
		"a comment that's gone": {hunk.IgnoreComments, "a()\nb()\n", " a()\n-// gone\n b()", "a()\nb()\n"},
		"slashes in a string":   {hunk.IgnoreComments, "a(`x // 1`)\na(`x // 2`)\n", "-a(`x // 2`) // it's text", "a(`x // 1`)\n"},
		"a new blank line":      {hunk.IgnoreComments, "a()\n\nb()\nc()\n", " a()\n b()\n-c()", "a()\n\nb()\n"},
		"a removed blank line":  {hunk.IgnoreComments, "a()\n\n// new\nb()\n", "-a()\n-\n // old\n b()", "// new\nb()\n"},
	} {
		for fuzz := hunk.Exact; fuzz <= hunk.IgnoreComments; fuzz++ {
			got, err := apply(t, "f.go", c.text, c.diff, fuzz)
			if fuzz < c.needs {
				assert.ErrorContains(t, err, "f.go does not have this line", name)
				continue
			}
			require.NoError(t, err, name)
			assert.Equal(t, c.want, got, name)
		}
	}
}

func TestTheExtensionSaysWhatACommentIs(t *testing.T) {
	got, err := apply(t, "f.py", "a // 2  # half\na // 3\n", "-a // 2  # old", hunk.IgnoreComments)
	require.NoError(t, err)
	assert.Equal(t, "a // 3\n", got)
}

func TestWhatFollowsAGapAppliesAtTheNextPlaceThatMatches(t *testing.T) {
	_, hunks, err := hunk.Parse("@@\n func b() {\n \t// …\n-sync()\n+flush()")
	require.NoError(t, err)
	changes, err := hunks[0].Locate("sync()\nfunc b() {\nwrite()\n\tsync()\nsync()\n", hunk.IgnoreSpace)
	require.NoError(t, err)
	assert.Equal(t, []hunk.Change{{From: 3, To: 4, Added: []string{"flush()\n"}}}, changes)
}

func TestAHunkThatDoesNotFitInOnePlaceNamesItsLine(t *testing.T) {
	for diff, want := range map[string]string{
		"-one":                      "1: this hunk fits f at line 1 and at line 4: add a line that stays",
		" two words\n-four":         "3: f does not have this line at this place: four",
		"-two":                      "2: f does not have this line at this place: two",
		" three\n-one\n-five":       "4: f does not have this line at this place: five",
		" three\n // …\n-two words": "4: f does not have this line at this place: two words",
		"+five":                     "1: nothing says where in f this hunk belongs: add a line of code that stays",
		" // one\n+five":            "1: nothing says where in f this hunk belongs: add a line of code that stays",
	} {
		_, err := apply(t, "f", "one\ntwo words\nthree\none\n", diff, hunk.IgnoreComments)
		assert.EqualError(t, err, want)
	}
}
