// Package mutant generates the mutants of stage 08 and of the parts after it, and lists the harmless ones.
//
// It only generates them. The program in mutation/ asks the judge about each. A test of package exercise mutates our answers to the exercises.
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

	"zeyrho/harness/judge/mistakes"
)

// Stage is the number of the stage that is mutated, and on which the parts are built.
const Stage = 8

// givenFile is the file that readers do not write, and so make no mistakes in.
const givenFile = "http.go"

// Mutant is a Subject with one mutation in it.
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

func isGo(name string) bool { return filepath.Ext(name) == ".go" }

func anyName(string) bool { return true }

// mutantsBeyond returns the mutants of the lines that s adds to base, in the order of its files and their lines. It
// returns only those that compile and whose names are wanted, which saves checking the types of the others.
func (s Source) mutantsBeyond(base Source, wanted func(name string) bool) ([]Mutant, error) {
	p, err := parse(s)
	if err != nil {
		return nil, err
	}
	var all []Mutant
	for _, file := range slices.Sorted(maps.Keys(p.files)) {
		if file == givenFile {
			continue
		}
		added := addedLines(base[file], s[file])
		for _, mutation := range mutationsIn(p.fset, p.files[file], s[file], noMore) {
			isNew := slices.Contains(added[mutation.firstLine-1:mutation.lastLine], true)
			if name := file + " " + mutation.name; isNew && wanted(name) && p.compilesWith(file, mutation.text) {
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
	return mistakes.Source(s).Write(dir)
}
