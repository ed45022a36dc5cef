package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/course/starter"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/slicesx"
)

const newHelp = `Writes an empty store to the current folder, and start.sh, which starts it and
finds the files that you add later. Python also gets server.py, which handles
HTTP for you, Go a go.mod, and Rust a Cargo.toml. It never overwrites a file.
The languages: %s.

  FROM=4         in Python, start from our stage 04; also a part: %s
  MINE=../other  write to that folder`

// starterLanguages returns the languages that the verb new knows, as a list for people.
func starterLanguages() string { return strings.Join(starter.Languages(), ", ") }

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
	report, err := starter.Write(s.folder, files)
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

// starterFiles returns the files to write.
func (d Download) starterFiles(s newStore) ([]starter.File, error) {
	if !slices.Contains(starter.Languages(), s.language) {
		return nil, fmt.Errorf("there is no starter for %q, only for %s.\nAny language with an HTTP server will do: see %s protocol", s.language, starterLanguages(), cmdline.Harness())
	}
	if s.from != "0" && s.language != starter.Python {
		return nil, fmt.Errorf(`in this program, FROM works only for Python.
  In Python:             %[1]s new python FROM=%[2]s
  In Go, with a clone:   make scratch FROM=%[2]s
  From scratch:          %[1]s new %[3]s`, cmdline.Harness(), describe.Word(s.from), s.language)
	}
	bundle, err := fs.Sub(d.Files, "bundle")
	if err != nil {
		return nil, err
	}
	files, err := starter.Files(bundle, s.language, s.from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("this program was built without its starters (%w): build it with make dist", err)
	}
	return files, err
}

// checkFolder refuses a folder that already has one of the store's sources.
func (s newStore) checkFolder(files []starter.File) error {
	own := slicesx.Filter(files, func(f starter.File) bool { return f.Purpose == "" })
	sources := slicesx.Map(own, func(f starter.File) string { return f.Name })
	if s.language == starter.Python {
		sources = append(sources, "store.py") // the bare server, from which a reader may begin instead
	}
	for _, name := range sources {
		file := filepath.Join(s.folder, name)
		if _, err := os.Lstat(file); err == nil {
			return fmt.Errorf("%s already exists here, and was not overwritten.\nTo use another folder, add MINE=../another to this command and to later ones.\nTo test the store that is here: %s judge-1%s", file, cmdline.Harness(), s.where)
		}
	}
	return nil
}

// nextSteps says what the new store is, and what to type next.
func (s newStore) nextSteps() string {
	judge := func(which any) string { return fmt.Sprintf("\n\n  %s judge-%v%s\n", cmdline.Harness(), which, s.where) }
	stage, err := strconv.Atoi(s.from)
	if s.from == course.Shards {
		return "This is our store with shards, including the two optional tasks at the end of docs/from-scratch/shards.md.\nTo test it:" + judge(s.from)
	}
	if err != nil {
		return "This is our store with " + s.from + ". To test it:" + judge(s.from)
	}
	if stage == 8 {
		return "This is our stage 08, the last. To test it:" + judge(stage)
	}

	about := fmt.Sprintf("This is our stage %02d.", stage)
	if stage == 0 {
		about = "The store is empty."
	}
	if stage == 0 && s.language == starter.Python {
		about = "The store refuses every request. Begin in start.py; server.py handles HTTP for you."
	}
	next := stage + 1
	return about + "\nRun the tests, fix the first failure, and repeat:" + judge(next) +
		fmt.Sprintf("\nTo read what stage %02d needs: %s protocol %[1]d\n", next, cmdline.Harness())
}
