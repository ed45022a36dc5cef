package targets

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/progress"
)

// goStore is a reader's store in Go.
//
// Its paths are never cleaned: behind a symbolic link, that would change what .. means.
type goStore struct {
	folder string
	where  string // the words that a later make needs to find the folder
}

func goStoreOf(vars variables) goStore {
	folder := cmdline.ExpandHome(cmp.Or(vars["MINE"], "../mine"))
	if strings.HasPrefix(folder, "-") {
		folder = "./" + folder
	}
	return goStore{folder: folder, where: vars.spell("MINE")}
}

// files returns the store's files whose names end in suffix, without the hidden ones that editors leave.
func (s goStore) files(suffix string) (paths []string) {
	entries, _ := os.ReadDir(s.folder) // a folder that cannot be read has no program for us
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), suffix) && !strings.HasPrefix(e.Name(), ".") {
			paths = append(paths, s.folder+"/"+e.Name())
		}
	}
	return paths
}

// hasOnlyScript reports whether the folder holds a store in another language: a start.sh, and no Go.
func (s goStore) hasOnlyScript() bool {
	_, err := os.Stat(s.folder + "/" + startScript)
	return err == nil && s.files(".go") == nil
}

// build compiles the store for a verb, and returns the program.
func (s goStore) build(ctx context.Context, verb string, g goal) (string, error) {
	if err := s.checkSources(verb, g); err != nil {
		return "", err
	}
	folder, err := s.outputFolder()
	if err != nil {
		return "", err
	}
	program := folder + "/store"
	if info, err := os.Stat(program); err == nil && info.IsDir() {
		return "", refusef("%s is a folder, and your program would get that name. Rename the folder.", program)
	}
	absolute, err := physical(folder)
	if err != nil {
		return "", err
	}
	const withoutDebugTables = "-ldflags=-w" // they are slow to link, and a traceback does not need them
	cmd := exec.CommandContext(ctx, "go", "build", "-C", s.folder, withoutDebugTables, "-o", filepath.Join(absolute, "store"), ".")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	defer progress.During("building your store")()
	if err := cmd.Run(); cmd.ProcessState == nil {
		return "", fmt.Errorf("build your store: %w", err)
	} else if err != nil {
		return "", refusef("\nThe program in %s does not compile. Ours, to compare: %s", s.folder, g.ours)
	}
	return program, nil
}

var funcMain = regexp.MustCompile(`(?m)^func main\(\)`)

// checkSources refuses a folder that holds no program yet.
func (s goStore) checkSources(verb string, g goal) error {
	files := s.files(".go")
	if files == nil {
		scratch := "make scratch"
		if g.from != "" {
			scratch += " FROM=" + g.from
		}
		inPython := scratch + " IN=python"
		if g.from == anyRaft { // what is around a Raft exists only in Go
			inPython = "make scratch IN=python"
		}
		return refusef(`There is no Go program in %s, and no start.sh.
  To start one:          %s
  To start in Python:    %[4]s
  If it is elsewhere:    make %[3]s MINE=../another
  In another language:   make %[3]s RUN='node ../mine/store.js'`, s.folder, scratch+s.where, verb, inPython+s.where)
	}
	hasMain := func(file string) bool {
		text, err := os.ReadFile(file)
		return err != nil || funcMain.Match(text) // the compiler says why it cannot be read
	}
	if !slices.ContainsFunc(files, hasMain) {
		return refusef("There is no func main in %s yet. docs/from-scratch/01-map.md begins with it.", s.folder)
	}
	return nil
}

// outputFolder returns where the program belongs. A reader's goes where go build would put it. Each of
// our stages gets a folder of its own, so that no judge replaces the program that another restarts.
func (s goStore) outputFolder() (string, error) {
	if _, err := os.Stat(s.folder + "/go.mod"); err == nil {
		return s.folder, nil
	}
	source, err := physical(s.folder)
	if err != nil {
		return "", err
	}
	folder := filepath.Join(cmdline.Output("stages"), filepath.Base(source))
	return folder, os.MkdirAll(folder, 0o755)
}

// physical returns the absolute path of a folder, without symbolic links.
func physical(folder string) (string, error) {
	if !filepath.IsAbs(folder) {
		here, err := os.Getwd()
		if err != nil {
			return "", err
		}
		folder = here + "/" + folder
	}
	return filepath.EvalSymlinks(folder)
}

// runUnitTests runs the store's unit tests, if it has any.
func (s goStore) runUnitTests(ctx context.Context) error {
	if s.files("_test.go") == nil {
		return nil
	}
	defer progress.During("running the unit tests")()
	output, err := exec.CommandContext(ctx, "go", "test", "-C", s.folder, "-vet", "off", "-timeout", "30s", ".").CombinedOutput()
	said := string(output)
	switch {
	case err == nil:
		fmt.Println("The unit tests passed.")
		return nil
	case strings.Contains(said, "[build failed]"), strings.Contains(said, "[setup failed]"):
		return refusef("%s\nThe unit tests in %s do not compile. They use the names on the pages.\nUse those names too, or change the tests to use yours.", said, s.folder)
	}
	return refusef("%s\nA unit test failed. Its message names the rule.", said)
}
