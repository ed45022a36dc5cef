package mistakes

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slow"
)

const root = "../../.."

func TestEveryDiffFitsItsStore(t *testing.T) {
	all, err := In()
	require.NoError(t, err)
	folders := []string{Wrong, Classic, Shortcuts, Parts, Demands, CrashPoints, Simulator, Props, SimulatorProps, Answers, Variants, Designs}
	for _, d := range all {
		assert.Contains(t, folders, d.Folder, "no test would run %s", d.File())
		_, err := Load(root, d.Name)
		assert.NoError(t, err)
	}
}

// A builder goes on without a shared program, but slowly.
func TestTheStoresOnEachBaseCompileAsOneProgram(t *testing.T) {
	all, err := In(sharedFolders...)
	require.NoError(t, err)
	bases := map[string]bool{}
	for _, d := range all {
		bases[d.On] = true
	}
	b := Builder{Root: root, Dir: t.TempDir()}
	for base := range bases {
		if source, _ := Load(root, base); source["main.go"] != "" {
			_, err := b.sharedBy(base)
			assert.NoError(t, err, "a diff on %s", base)
		}
	}
}

func TestEveryStoreCompilesAlone(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes minutes: FULL=1")
	}
	all, err := In()
	require.NoError(t, err)
	for _, d := range all {
		t.Run(d.Name, func(t *testing.T) {
			source, err := Load(root, d.Name)
			require.NoError(t, err)
			if source["main.go"] != "" {
				dir := t.TempDir()
				require.NoError(t, source.Write(dir))
				assert.NoError(t, Compile(dir, filepath.Join(dir, "store")))
			}
		})
	}
}

const header = "Title: A mistake.\nOn: 08\n\n"

// applied returns what a diff makes of a file f.
func applied(diff string) (string, error) {
	d, err := parse(Wrong, "x", diff)
	if err != nil {
		return "", err
	}
	source := Source{"f": "one\n\ttwo  words\nthree\none\n"}
	err = d.apply(source)
	return source["f"], err
}

func TestAHunkIgnoresSpacesAndCommentsOrAppends(t *testing.T) {
	got, err := applied(header + "@@ f @@\r\n two words\r\n-  three // old\r\n+3\r\n\r\n@@ f @@\n+end\n")
	require.NoError(t, err)
	assert.Equal(t, "one\n\ttwo  words\n3\none\nend\n", got)
}

func TestABadDiffIsToldItsLine(t *testing.T) {
	for diff, want := range map[string]string{
		header + "@@ f @@\n two words\n-four\n": "6: f does not have this line at this place: four",
		header + "@@ f @@\n-one\n":              "4: this hunk fits f at line 1 and at line 4",
		header + "@@ f @@\n // one\n+two\n":     "4: nothing says where",
		header + "@@ g @@\n-one\n":              "5: g does not have",
		header + "@@ f @@\nthree\n":             "5: a line of a hunk begins with",
		header + "@@ -1,2 +1,2 @@\n":            "4: a hunk begins with the name of a file",
		header + "@@ ../f @@\n":                 "4: a hunk begins with the name of a file",
		header + "Hint: early\n":                `4: put a line "Red: TEST" before Hint`,
		header + "Test: ghost\n":                `4: "Test" is none of`,
		header + "Red: ghost\nNeeds: luck\n":    `5: write "Needs: power"`,
		"On: 08\n":                              "1: the header needs",
	} {
		_, err := applied(diff)
		assert.ErrorContains(t, err, Home+"/wrong/x.diff:"+want)
	}
}

func TestOnlyWhatCanBeSwitchedIsCombined(t *testing.T) {
	program := func(constant, body, more string) Source {
		return Source{"main.go": "package main\n\nconst c = " + constant + "\n\nfunc main() { " + body + " }\n" + more}
	}
	combined, alone, err := Combine(program("1", "print(c)", ""), map[string]Source{
		"body":         program("1", "print(0)", ""),
		"helper":       program("1", "help()", "func help() {}\n"),
		"other-helper": program("1", "help()", "func help() { print(2) }\n"),
		"constant":     program("2", "print(c)", ""),
		"init":         program("1", "print(c)", "func init() {}\n"),
		"variable":     program("1", "print(c)", "var v = start()\n"),
		"typo":         program("1", "print(", ""),
	})
	require.NoError(t, err)
	assert.Equal(t, []string{"constant", "init", "other-helper", "typo", "variable"}, alone)
	assert.Contains(t, plain.OneLine(combined["main.go"]), `func main() { if chosenStore == "body" { func() { print(0) }(); return } `+
		`if chosenStore == "helper" { func() { help() }(); return } print(c) }`)
}
