package exercise_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/util/slow"
	"zeyrho/harness/util/testdir"
	"zeyrho/harness/zoo"
)

// Package zoo tests that all starters and answers fit and compile, and the verb mutants shows that
// the harness catches the starters. Those that replace whole files are compiled here.
func TestEveryStarterFailsATestAndEveryOtherAnswerPassesAll(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes a minute: FULL=1")
	}
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	bugs, err := exercise.Bugs(root)
	require.NoError(t, err)
	bugs = slices.DeleteFunc(bugs, func(b zoo.Bug) bool { return strings.HasPrefix(b.File, "harness/") })
	all, err := exercise.All(root)
	require.NoError(t, err)
	together := plant(t, root, bugs...)
	whole, err := exercise.Whole(root)
	require.NoError(t, err)
	for _, b := range append(bugs, whole...) {
		id, _, isAnswer := strings.Cut(b.ID, "-")
		e := all[slices.IndexFunc(all, func(e exercise.Exercise) bool { return e.ID == id })]
		overlay, tests := together, e.Tests
		t.Run(b.ID, func(t *testing.T) {
			if e.Writes != nil {
				overlay = plant(t, root, b)
				out, err := run(root, "go", "vet", "-overlay", overlay, "./...")
				require.NoError(t, err, "with %s, other packages or tests do not compile:\n%s", b.File, out)
			}
			flag := "-run"
			if isAnswer {
				flag, tests = e.Judges()
			}
			out, err := run(root, "env", zoo.Variable+"="+b.ID, "go", "test", "-v", "-vet=off", "-count=1", "-overlay", overlay, "./"+e.Package, flag, tests)
			if isAnswer {
				assert.NoError(t, err, "%s is right, and the tests do not like it:\n%s", b.File, out)
				for _, m := range e.Climb {
					for _, name := range m.Tests {
						assert.Contains(t, out, "--- PASS: "+name, "the test of a milestone")
					}
				}
				return
			}
			assert.Error(t, err, "no test notices the starter")
			assert.Contains(t, out, "--- FAIL: Test", "the starter ought to build, and to fail a test")
			assert.NotContains(t, out, "panic:")
			if e.Writes == nil {
				test := firstFailure(out)
				assert.NotEmpty(t, e.Mistakes(root, test), "the starter fails %s first, and make hint finds no mistake that names it in solutions/%s/README.md", test, e.Dir)
			}
		})
	}
}

var failed = regexp.MustCompile(`(?m)^ *--- FAIL: (\S+)`)

// firstFailure returns the test that make try would name: the first to fail, down to its subtest.
func firstFailure(out string) (test string) {
	for _, m := range failed.FindAllStringSubmatch(out, -1) {
		if test == "" || strings.HasPrefix(m[1], test+"/") {
			test = m[1]
		}
	}
	return test
}

func plant(t *testing.T, root string, bugs ...zoo.Bug) (overlay string) {
	overlay, stale, err := zoo.Plant(root, t.TempDir(), bugs)
	require.NoError(t, err)
	require.Empty(t, stale)
	return overlay
}

func run(root, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestEveryHuntIsAStoreThatBuilds(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes minutes: FULL=1")
	}
	all, err := exercise.All("../../..")
	require.NoError(t, err)
	root := t.TempDir()
	for _, file := range []string{"go.mod", "go.sum"} {
		text := testdir.Text(t, "../../../"+file)
		require.NoError(t, os.WriteFile(filepath.Join(root, file), []byte(text), 0o644))
	}
	for _, e := range all {
		if e.Bug == nil {
			continue
		}
		t.Run(e.ID, func(t *testing.T) {
			for _, dir := range []string{"steps", "harness/lab", "harness/lab/promotion", "harness/util/ports"} {
				require.NoError(t, os.RemoveAll(filepath.Join(root, dir)))
				require.NoError(t, os.CopyFS(filepath.Join(root, dir), os.DirFS("../../../"+dir)))
			}
			require.NoError(t, e.Write(root))
			args := []string{"build"}
			for _, edit := range e.Bug.Edits {
				if f, err := zoo.Find(root, edit.In); err == nil {
					args = append(args, filepath.Dir(f.File))
				}
			}
			out, err := run(root, "go", args...)
			assert.NoError(t, err, "%s", out)
		})
	}
}

// A repository with a package of four files. The exercise writes two of them and empties a third,
// and the other answer needs only one.
func TestAnExerciseReplacesWholeFiles(t *testing.T) {
	root := t.TempDir()
	for path, text := range map[string]string{
		"go.mod":                               "module zeyrho\n\ngo 1.27\n",
		"steps/01-a/greet/greet.go":            "package greet\n\nfunc Word() string { return word }\n",
		"steps/01-a/greet/word.go":             "package greet\n\nconst word = `hello`\n",
		"steps/01-a/greet/ours.go":             "package greet\n\nvar _ = word\n",
		"steps/01-a/greet/given.go":            "package greet\n\nvar _ = Word\n",
		"exercises/01-a/9-hi/README.md":        "# 1.9 All of it\n\n- Writes: `greet.go`, `word.go`\n- Empties: `ours.go`\n- Caught by: baseline × 01 (real): model, 1 seed\n",
		"exercises/01-a/9-hi/starter-greet.go": "//go:build starter\n\n// Package greet is silent.\npackage greet\n\nfunc Word() string { return word }\n",
		"exercises/01-a/9-hi/starter-word.go":  "//go:build starter\n\npackage greet\n\nconst word = ``\n",
		"solutions/01-a/9-hi/in-one-greet.go":  "//go:build solution\n\npackage greet\n\nfunc Word() string { return `hi` }\n",
		"solutions/01-a/9-hi/in-many-greet.go": "//go:build solution\n\npackage greet\n\nfunc Word() string { return word }\n",
		"solutions/01-a/9-hi/in-many-word.go":  "//go:build solution\n\npackage greet\n\nvar word = `hi`\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, path)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(root, path), []byte(text), 0o644))
	}
	whole, err := exercise.Whole(root)
	require.NoError(t, err)
	require.Len(t, whole, 3)
	for _, b := range whole {
		out, err := run(root, "go", "vet", "-overlay", plant(t, root, b), "./...")
		require.NoError(t, err, "%s: %s", b.File, out)
	}
	require.Equal(t, "package greet\n", whole[2].Edits[1].New, "the answer in one file")

	e, err := exercise.Find(root, "1.9")
	require.NoError(t, err)
	require.NoError(t, e.Write(root))
	text := testdir.Text(t, filepath.Join(root, "steps/01-a/greet/greet.go"))
	require.Equal(t, "// Package greet is silent.\npackage greet\n\nfunc Word() string { return word }\n", text)
}
