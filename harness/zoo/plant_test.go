package zoo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/real"
	"zeyrho/harness/zoo"
)

// repository creates a small repository with a program and a step that the program uses.
func repository(t *testing.T) (root string) {
	root = t.TempDir()
	for path, content := range map[string]string{
		"go.mod":      "module zeyrho\n\ngo 1.27\n",
		"say/main.go": "package main\n\nimport \"zeyrho/steps/01-polite/greet\"\n\nfunc main() { print(greet.Word(), greet.Twice[int]{}.Sum(2)) }\n",
		"steps/01-polite/greet/greet.go": `package greet

// Word is what one says.
func Word() (word string) {
	word = "hello"
	return
}

type Twice[T int] struct{}

func (Twice[T]) Sum(of T) T { return of + of }
`} {
		path = filepath.Join(root, path)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o644))
	}
	return root
}

func TestAProgramHasTheBugThatItsEnvironmentNames(t *testing.T) {
	bugs := []zoo.Bug{
		{ID: "1", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: "if word, err := other(); err == nil {\n\treturn word\n}"}, {In: "greet", New: `func other() (string, error) { return "what?", nil }`}}},
		{ID: "2", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: `word = "bye"`}, {In: "steps/01-polite/greet.Twice.Sum", Old: "return  of + of // twice\n", New: "return of"}}},
		{ID: "3", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: `word = "never"`}, {In: "greet.Word", Old: "gone", New: "here"}}},
	}
	program, stale, err := build(t, repository(t), bugs)
	require.NoError(t, err)
	require.Len(t, stale, 1)
	for bug, want := range map[string]string{"": "hello4", "1": "what?4", "2": "bye2", "3": "hello4"} {
		cmd := exec.Command(program)
		cmd.Env = append(os.Environ(), zoo.Variable+"="+bug)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err)
		require.Equal(t, want, string(out), "bug %q", bug)
	}
}

// build builds the program of a small repository with bugs in it.
func build(t *testing.T, root string, bugs []zoo.Bug) (program string, stale map[string]error, err error) {
	dir := t.TempDir()
	stale, err = zoo.Build(bugs, func(overlay func(root, dir string) (string, error)) error {
		programs, err := real.Builder{Root: root, Dir: dir, Overlay: overlay}.Build(t.Context(), "say")
		program = programs["say"]
		return err
	})
	return program, stale, err
}

func TestABugThatDoesNotCompileIsNamedAndStopsNoOther(t *testing.T) {
	program, stale, err := build(t, repository(t), []zoo.Bug{
		{ID: "1", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: `word = "bye"`}}},
		{ID: "11", File: "11.diff", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: "word = renamed"}}},
		{ID: "12", File: "12.diff", Edits: []zoo.Edit{{In: "greet", New: "var other = removed"}}},
	})
	require.NoError(t, err)
	require.Len(t, stale, 2)
	require.Regexp(t, "the bug 11 .* fix 11.diff: .*undefined: renamed", stale["11"])
	require.Regexp(t, "the bug 12 .* fix 12.diff: .*undefined: removed", stale["12"])

	cmd := exec.Command(program)
	cmd.Env = append(os.Environ(), zoo.Variable+"=1")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err)
	require.Equal(t, "bye4", string(out))
}

func TestAStepThatDoesNotCompileIsStillAnError(t *testing.T) {
	root := repository(t)
	require.NoError(t, os.WriteFile(filepath.Join(root, "steps/01-polite/greet/more.go"), []byte("package greet\n\nvar more = typo\n"), 0o644))
	_, _, err := build(t, root, []zoo.Bug{{ID: "1", Edits: []zoo.Edit{{In: "greet.Word", Old: `word = "hello"`, New: `word = "bye"`}}}})
	require.ErrorContains(t, err, "undefined: typo")
}

func TestABugThatDoesNotFitSaysWhereAndWhy(t *testing.T) {
	root := repository(t)
	for why, e := range map[string]zoo.Edit{
		"there is no function Words in ":                                 {In: "greet.Words", Old: "a", New: "b"},
		"0 packages of the steps are called great":                       {In: "great.Word", Old: "a", New: "b"},
		"greet.Word: the body does not have this line at this place: hi": {In: "greet.Word", Old: "hi", New: "ho"},
		"does not have this line at this place: of":                      {In: "greet.Twice.Sum", Old: "of", New: "1"},
		"fits the body at line 2 and at line 3":                          {In: "greet.Word", Old: "…r…", New: "1"},
		"greet.Word: 4:1: expected":                                      {In: "greet.Word", Old: "return", New: "return }"},
	} {
		_, stale, err := zoo.Plant(root, t.TempDir(), []zoo.Bug{{ID: "01x", File: "zoo/01x.diff", Edits: []zoo.Edit{e}}})
		require.NoError(t, err)
		require.ErrorContains(t, stale["01x"], "fix zoo/01x.diff: ")
		require.ErrorContains(t, stale["01x"], why)
	}
}
