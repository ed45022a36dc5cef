package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/course/pythonstage"
	"zeyrho/harness/judge/targets"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
)

const (
	python         = "python"
	startsTheStore = "tells the judge how to start it"
)

const newHelp = `Writes an empty store to the current folder, and start.sh, which starts it and
finds the files that you add later. Python also gets server.py, which handles
HTTP for you, Go a go.mod, and Rust a Cargo.toml. It never overwrites a file.
The languages: %s.

  FROM=4         in Python, begin with our stage 04; also a part: %s
  MINE=../other  write to that folder`

// starterFile is a file that the verb new writes.
type starterFile struct {
	name    string
	purpose string // "" for a source of the store
	bundled string // its name in exercises/your-own-store; starterFiles reads its text from there
	text    string
}

// starters returns the files of each language's starter, apart from Python's. The store's source comes first.
func starters() map[string][]starterFile {
	source := func(name string) starterFile { return starterFile{name: name, bundled: name} }
	script := func(bundled string) starterFile {
		return starterFile{name: targets.StartScript, purpose: startsTheStore, bundled: bundled}
	}
	command := func(line string) starterFile {
		return starterFile{name: targets.StartScript, purpose: startsTheStore, text: "# Starts the store. The judge runs this in the store's folder.\nexec " + line + "\n"}
	}
	module := starterFile{name: "go.mod", purpose: "makes the folder a module", text: "module store\n\ngo 1.26\n"}
	project := starterFile{name: "Cargo.toml", purpose: "makes the folder a Cargo project", bundled: "Cargo.toml"}
	return map[string][]starterFile{
		"go":         {source("store.go"), module, command("go run .")}, // Go keeps the program until a source changes
		"java":       {source("Store.java"), script("start-java.sh")},
		"javascript": {source("store.js"), command("node store.js")},
		"rust":       {source("store.rs"), project, script("start-rust.sh")},
	}
}

// starterLanguages returns the languages that the verb new knows, as a list for people.
func starterLanguages() string {
	names := append(slices.Collect(maps.Keys(starters())), python)
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// newStore is what the verb new was asked for.
type newStore struct {
	language string
	from     string // the stage or part to begin with; "0" means from nothing
	folder   string // "" means the current one
	where    string // the words that a later verb needs to find the folder
}

func (d Download) runNew(_ context.Context, args []string) (int, error) {
	s, err := parseNew(args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	files, err := d.starterFiles(s)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if err := s.checkFolder(files); err != nil {
		return cmdline.ExitUsage, err
	}
	report, err := writeStarter(s.folder, files)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Printf("%s\n%s", report, s.nextSteps())
	return cmdline.ExitOK, nil
}

func parseNew(args []string) (newStore, error) {
	set := cmdline.Flags("new LANGUAGE [FROM=STAGE] [MINE=FOLDER]", fmt.Sprintf(newHelp, starterLanguages(), course.ListParts()))
	operands, err := cmdline.ParseOperands(set, args)
	if err != nil {
		return newStore{}, err
	}
	language := slices.IndexFunc(operands, func(word string) bool { return !strings.Contains(word, "=") })
	if language < 0 {
		return newStore{}, fmt.Errorf("name one language: %s", starterLanguages())
	}
	vars, err := cmdline.Variables(slices.Concat(operands[:language], operands[language+1:]), "FROM", "MINE")
	if err != nil {
		return newStore{}, err
	}
	s := newStore{language: strings.ToLower(operands[language]), from: cmp.Or(vars["FROM"], "0")}
	if mine := vars["MINE"]; mine != "" {
		s.folder = cmdline.ExpandHome(mine)
		s.where = " MINE=" + describe.Word(mine)
	}
	return s, nil
}

// starterFiles returns the files to write. The store's sources come first.
func (d Download) starterFiles(s newStore) ([]starterFile, error) {
	if s.language == python {
		return d.pythonFiles(s.from)
	}
	files, known := starters()[s.language]
	if !known {
		return nil, fmt.Errorf("there is no starter for %q, only for %s.\nAny language with an HTTP server will do: see %s protocol", s.language, starterLanguages(), cmdline.Harness())
	}
	if s.from != "0" {
		return nil, fmt.Errorf(`only a store in Python can begin with FROM here.
  In Python:             %[1]s new python FROM=%[2]s
  In Go, with a clone:   make scratch FROM=%[2]s
  From nothing:          %[1]s new %[3]s`, cmdline.Harness(), describe.Word(s.from), s.language)
	}
	for i, f := range files {
		if f.bundled != "" {
			text, err := d.file(f.bundled)
			if err != nil {
				return nil, err
			}
			files[i].text = string(text)
		}
	}
	return files, nil
}

func (d Download) pythonFiles(from string) (files []starterFile, err error) {
	bundle, err := fs.Sub(d.Files, "bundle")
	if err != nil {
		return nil, err
	}
	texts, err := pythonstage.Files(bundle, from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("this program was built without the Python stages (%w): build it with make dist", err)
	}
	if err != nil {
		return nil, err
	}
	script := starterFile{name: targets.StartScript, purpose: startsTheStore, text: texts[targets.StartScript]}
	delete(texts, script.name)
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		files = append(files, starterFile{name: name, text: texts[name]})
	}
	return append(files, script), nil
}

// checkFolder refuses a folder that already has one of the store's sources.
func (s newStore) checkFolder(files []starterFile) error {
	var sources []string
	for _, f := range files {
		if f.purpose == "" {
			sources = append(sources, f.name)
		}
	}
	if s.language == python {
		sources = append(sources, "store.py") // the starter of earlier releases was only this file
	}
	for _, name := range sources {
		file := filepath.Join(s.folder, name)
		if _, err := os.Lstat(file); err == nil {
			return fmt.Errorf("there is already a %s here, and it is left as it is.\nTo begin in another folder, add MINE=../another to this command and to later ones.\nTo have the store that is here judged: %s judge-1%s", file, cmdline.Harness(), s.where)
		}
	}
	return nil
}

// nextSteps says what the new store is, and what to type next.
func (s newStore) nextSteps() string {
	judge := func(which any) string { return fmt.Sprintf("\n\n  %s judge-%v%s\n", cmdline.Harness(), which, s.where) }
	stage, err := strconv.Atoi(s.from)
	if s.from == course.Shards {
		return "This is our store with shards, and with the two pieces of docs/from-scratch/operator-slips.md.\nTo have it judged:" + judge(s.from)
	}
	if err != nil {
		return "This is our store with " + s.from + ". To have it judged:" + judge(s.from)
	}
	if stage == 8 {
		return "This is our stage 08, the last. To have it judged:" + judge(stage)
	}

	about := fmt.Sprintf("This is our stage %02d.", stage)
	if stage == 0 {
		about = "The store is empty."
	}
	if stage == 0 && s.language == python {
		about = "The store refuses every request. Begin in start.py; server.py handles HTTP for you."
	}
	next := stage + 1
	return about + "\nHave it judged, write what is asked for, and repeat:" + judge(next) +
		fmt.Sprintf("\nTo read what stage %02d needs: %s protocol %[1]d\n", next, cmdline.Harness())
}

// writeStarter writes the files that are not there yet, and returns what it did with each.
// After an error it leaves none of its files, which would be in the way of the next attempt.
func writeStarter(folder string, files []starterFile) (report string, err error) {
	if err := os.MkdirAll(cmp.Or(folder, "."), 0o755); err != nil {
		return "", fmt.Errorf("%w. Name another folder with MINE", err)
	}
	var written []string
	for _, f := range files {
		name := filepath.Join(folder, f.name)
		switch err := writeNew(name, f.text); {
		case err == nil:
			written = append(written, name)
			if f.purpose != "" {
				name += ", which " + f.purpose
			}
			report += "Written: " + name + "\n"
		case errors.Is(err, fs.ErrExist) && f.purpose != "":
			report += fmt.Sprintf("Kept:    %s, which was already here. For this store, it needs:\n\n%s\n", name, f.text)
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
