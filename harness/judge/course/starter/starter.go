// Package starter writes the files with which a reader's store begins, for make scratch and for the download's verb new.
package starter

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"zeyrho/harness/judge/course/pythonstage"
)

// File is a file of a starter.
type File struct {
	Name    string // its path in the reader's folder
	Purpose string // "" for a source of the store
	Text    string

	original string // its name in exercises/your-own-store, if Text is read from there
}

// Python is the language in which Files also has our stages and parts.
const Python = "python"

const script, startsTheStore = "start.sh", "tells the judge how to start it"

// empty returns the files of each language's empty store, apart from Python's.
func empty() map[string][]File {
	source := func(name string) File { return File{Name: name, original: name} }
	start := func(original string) File { return File{Name: script, Purpose: startsTheStore, original: original} }
	command := func(line string) File {
		return File{Name: script, Purpose: startsTheStore, Text: "# Starts the store. The judge runs this in the store's folder.\nexec " + line + "\n"}
	}
	module := File{Name: "go.mod", Purpose: "makes the folder a module", Text: "module store\n\ngo 1.27\n"}
	project := File{Name: "Cargo.toml", Purpose: "makes the folder a Cargo project", original: "Cargo.toml"}
	return map[string][]File{
		"go":         {source("store.go"), module, command("go run .")}, // Go keeps the program until a source changes
		"java":       {source("Store.java"), start("start-java.sh")},
		"javascript": {source("store.js"), command("node store.js")},
		"rust":       {source("store.rs"), project, start("start-rust.sh")},
	}
}

// Languages returns the languages that have a starter, sorted.
func Languages() []string {
	names := append(slices.Collect(maps.Keys(empty())), Python)
	slices.Sort(names)
	return names
}

// Files returns the starter of one of Languages, with the store's sources first. In Python, from names the stage
// or part to begin with; any other store begins empty. repository is laid out like a clone.
func Files(repository fs.FS, language, from string) ([]File, error) {
	if language == Python {
		return pythonFiles(repository, from)
	}
	files := empty()[language]
	for i, f := range files {
		if f.original == "" {
			continue
		}
		text, err := fs.ReadFile(repository, path.Join("exercises/your-own-store", f.original))
		if err != nil {
			return nil, err
		}
		files[i].Text = string(text)
	}
	return files, nil
}

func pythonFiles(repository fs.FS, from string) (files []File, err error) {
	texts, err := pythonstage.Files(repository, from)
	if err != nil {
		return nil, err
	}
	start := File{Name: script, Purpose: startsTheStore, Text: texts[script]}
	delete(texts, script)
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		files = append(files, File{Name: name, Text: texts[name]})
	}
	return append(files, start), nil
}

// Write writes the files that are not there yet, and returns what it did with each.
// After an error it leaves none of its files, which would be in the way of the next attempt.
func Write(folder string, files []File) (report string, err error) {
	if err := os.MkdirAll(cmp.Or(folder, "."), 0o755); err != nil {
		return "", fmt.Errorf("%w. Name another folder with MINE", err)
	}
	var written []string
	for _, f := range files {
		name := filepath.Join(folder, f.Name)
		switch err := writeNew(name, f.Text); {
		case err == nil:
			written = append(written, name)
			if f.Purpose != "" {
				name += ", which " + f.Purpose
			}
			report += "Written: " + name + "\n"
		case errors.Is(err, fs.ErrExist) && f.Purpose != "":
			report += fmt.Sprintf("Kept:    %s, which was already here. For this store, it needs:\n\n%s\n", name, f.Text)
		default:
			for _, name := range written {
				err = errors.Join(err, os.Remove(name))
			}
			return "", err
		}
	}
	return report, nil
}

// writeNew creates a file that must not exist yet.
func writeNew(name, text string) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	err = errors.Join(err, f.Close())
	if err != nil {
		os.Remove(name) // half a starter would be in the way of the next attempt
	}
	return err
}
