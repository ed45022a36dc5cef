package main

import (
	"context"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/judge/course/starter"
	"zeyrho/harness/util/gocmd"
)

// A clone's store in Go differs from the download's. It has our http.go, which the simulator needs, and no start.sh.

const emptyMain = `package main

func main() {
	serve(func(Command) Result { return Result{Status: BadRequest} })
}
`

var goVersion = regexp.MustCompile(`(?m)^go \S+`)

func (q request) goFiles() ([]starter.File, error) {
	ours, err := os.ReadFile("go.mod")
	if err != nil {
		return nil, err
	}
	files, err := q.goSources()
	return append(files, starter.File{Name: "go.mod", Text: fmt.Sprintf("module store\n\n%s\n", goVersion.Find(ours))}), err
}

func (q request) goSources() ([]starter.File, error) {
	const solutions = "solutions/from-scratch/"
	switch {
	case q.from == nothing:
		files, err := read(solutions+"01", "http.go")
		return append(files, starter.File{Name: "main.go", Text: emptyMain}), err
	case q.from == raft:
		files, err := read("exercises/your-own-raft", goFile, "course/"+goFile, "course/*/"+goFile)
		needsClone := func(f starter.File) bool { return strings.HasSuffix(f.Name, "_test.go") }
		return slices.DeleteFunc(files, needsClone), err
	case q.isChallenge():
		return answer(q.from)
	case stage.MatchString(q.from):
		return read(solutions+"0"+q.from, goFile)
	}
	return read(solutions+q.from, goFile)
}

// answer returns our answer to a challenge. Another program puts it together, because a handout lacks package mistakes.
func answer(challenge string) ([]starter.File, error) {
	dir, err := os.MkdirTemp("", "zeyrho-scratch-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if _, err := gocmd.In(".").Run(context.Background(), "run", "./harness/judge/mistakes/cmd/plant", "-sources", dir, challenge); err != nil {
		return nil, err
	}
	files, err := read(dir, goFile)
	for i, f := range files {
		formatted, err := format.Source([]byte(f.Text)) // a diff does not realign the lines around it
		if err != nil {
			return nil, fmt.Errorf("formatting %s: %w", f.Name, err)
		}
		files[i].Text = string(formatted)
	}
	return files, err
}

// goFile is the pattern for a source. It leaves out the hidden files of editors.
const goFile = "[^.]*.go"

// read returns the files below dir that match the patterns. Each pattern must match some.
func read(dir string, patterns ...string) (files []starter.File, err error) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // our patterns are valid
		if names == nil {
			return nil, fmt.Errorf("this clone has no file %s", filepath.Join(dir, pattern))
		}
		for _, name := range names {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			files = append(files, starter.File{Name: name, Text: string(text)})
		}
	}
	return files, nil
}
