// Package mutant answers: which small mistakes can be made in stage 08, and which of them do no harm?
//
// It only generates them. The program in mutation/ asks the judge about each.
package mutant

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Stage is the number of the stage that is mutated.
const Stage = 8

// givenFile is the file that readers do not write, and so make no mistakes in.
const givenFile = "http.go"

// Mutant is the stage with one mutation in it.
type Mutant struct {
	// Name is "FILE FUNCTION: OLD -> NEW". If a function allows the same mutation more than once, the
	// later ones end in " (2)", " (3)" and so on. No edit outside the function changes a name.
	Name   string
	File   string
	Source Source
}

// Folder returns a name for the mutant's folder, which is as stable as its own name.
func (m Mutant) Folder() string {
	sum := sha256.Sum256([]byte(m.Name))
	return fmt.Sprintf("%s-%x", strings.TrimSuffix(m.File, ".go"), sum[:4])
}

// Source is a program in Go: the text of each file, by its name.
type Source map[string]string

// Original returns the stage in the repository at root, as a reader would have it: with a go.mod of
// its own. The tests are left out.
func Original(root string) (Source, error) {
	module, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return nil, err
	}
	source := Source{}
	for line := range strings.Lines(string(module)) {
		if strings.HasPrefix(line, "go ") {
			source["go.mod"] = "module store\n\n" + line
		}
	}

	dir := filepath.Join(root, "solutions", "from-scratch", fmt.Sprintf("%02d", Stage))
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if name := file.Name(); isGo(name) && !strings.HasSuffix(name, "_test.go") {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			source[name] = string(text)
		}
	}
	return source, nil
}

func isGo(name string) bool { return filepath.Ext(name) == ".go" }

// Mutants returns the mutants of s that compile, in the order of its files and their lines.
func (s Source) Mutants() ([]Mutant, error) {
	return s.mutantsNamed(func(string) bool { return true })
}

// mutantsNamed returns the mutants whose names are wanted. It saves checking the types of the others.
func (s Source) mutantsNamed(wanted func(name string) bool) ([]Mutant, error) {
	p, err := parse(s)
	if err != nil {
		return nil, err
	}
	var all []Mutant
	for _, file := range slices.Sorted(maps.Keys(p.files)) {
		if file == givenFile {
			continue
		}
		for _, mutation := range mutationsIn(p.fset, p.files[file], s[file]) {
			if name := file + " " + mutation.name; wanted(name) && p.compilesWith(file, mutation.text) {
				mutated := maps.Clone(s)
				mutated[file] = mutation.text
				all = append(all, Mutant{Name: name, File: file, Source: mutated})
			}
		}
	}
	return all, nil
}

// Sum returns a checksum of all files.
func (s Source) Sum() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", s))) // fmt sorts the keys
}

// Write puts the files into a new folder. It refuses one that exists, which may be a reader's work.
func (s Source) Write(dir string) error {
	dir = filepath.Clean(dir)
	if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o755), os.Mkdir(dir, 0o755)); err != nil {
		return err
	}
	for name, text := range s {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
