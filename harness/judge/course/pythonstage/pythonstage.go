// Package pythonstage lists the files of our Python store at each stage.
//
// The given files are kept once, with stage 08. An earlier stage's folder holds only what a reader writes.
package pythonstage

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"zeyrho/harness/judge/course"
)

const (
	solutions = "solutions/from-scratch/"
	finished  = solutions + "python"
	starter   = "exercises/your-own-store/python"
)

// Given returns the names of the files that a reader gets and need not change.
func Given() []string { return []string{"main.py", "server.py", "start.sh"} }

var earlierStage = regexp.MustCompile(`^0?([1-7])$`)

// Folder returns the path from the repository's root to the files of a stage or a part. Stage 0 refuses every request.
func Folder(stage string) (string, error) {
	if m := earlierStage.FindStringSubmatch(stage); m != nil {
		return solutions + "0" + m[1] + "/python", nil
	}
	switch {
	case stage == "0" || stage == "00":
		return starter, nil
	case stage == "8" || stage == "08":
		return finished, nil
	case slices.Contains(course.Parts(), stage):
		return solutions + stage + "/python", nil
	}
	return "", fmt.Errorf("there is no %q in Python: name a stage from 1 to 8, or a part (%s)", stage, course.ListParts())
}

// Files returns the text of each file of a stage or a part, by name. repository is laid out like a clone.
func Files(repository fs.FS, stage string) (map[string]string, error) {
	folder, err := Folder(stage)
	if err != nil {
		return nil, err
	}
	names, err := sources(repository, folder)
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, name := range slices.Concat(Given(), names) {
		from := finished
		if slices.Contains(names, name) {
			from = folder
		}
		text, err := fs.ReadFile(repository, path.Join(from, name))
		if err != nil {
			return nil, err
		}
		files[name] = string(text)
	}
	return files, nil
}

// sources returns the names of the Python files in a folder.
func sources(repository fs.FS, folder string) (names []string, err error) {
	entries, err := fs.ReadDir(repository, folder)
	for _, e := range entries {
		hidden := e.Name()[0] == '.' // an editor has left it
		if path.Ext(e.Name()) == ".py" && !hidden {
			names = append(names, e.Name())
		}
	}
	return names, err
}
