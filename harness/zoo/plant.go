package zoo

import (
	"fmt"
	"go/build"
	"go/parser"
	"maps"
	"path/filepath"
	"strings"

	"zeyrho/harness/util/overlay"
	"zeyrho/steps/support/saved"
)

// Variable is the environment variable that says which bug a program has.
const Variable = "ZEYRHO_BUG"

// plantedSources is the sources with bugs in them.
type plantedSources struct {
	root  string
	heads overlay.Insertions // the code to insert at the head of a function
	files map[string]string  // the contents of new files, by path

	packages map[string]*build.Package // those that have been loaded, by the beginning of a function's name
}

// Plant writes an overlay into dir with which go build builds the steps with all bugs in them. It
// returns the path to pass to -overlay. Each function that a bug changes gets its buggy twin at its
// head, so a program behaves as before until Variable names the bug: see [overlay.Switch].
//
// A bug that replaces whole files is always active, so plant it alone.
//
// A bug that no longer fits the sources is left out, and stale says why.
func Plant(root, dir string, bugs []Bug) (overlay string, stale map[string]error, err error) {
	g := plantedSources{root, map[string]map[int]string{}, map[string]string{}, map[string]*build.Package{}}
	stale = map[string]error{}
	for _, b := range bugs {
		if err := g.plant(b); err != nil {
			stale[b.ID] = b.unfit(err)
		}
	}
	overlay, err = g.write(dir)
	return overlay, stale, err
}

// unfit returns the error for a bug that must be left out.
func (b Bug) unfit(why error) error {
	return fmt.Errorf("the bug %s no longer fits the sources; fix %s: %w", b.ID, b.File, why)
}

// addedFile returns the name of the file that a bug adds to a package.
func addedFile(bug string) string { return "zoo_" + bug + ".go" }

// twinLabel returns what the compiler prints before the name of a function that a bug has changed.
func twinLabel(bug string) string { return "bug " + bug + " in " }

// plant adds a bug. If any part of it does not fit, it adds nothing.
func (g plantedSources) plant(b Bug) error {
	changed, added := map[string]*Function{}, map[string]string{}
	for _, e := range b.Edits {
		if strings.HasSuffix(e.In, ".go") {
			added[filepath.Join(g.root, e.In)] = e.New
			continue
		}
		pkg, function, err := load(g.root, e.In, g.packages)
		if err != nil {
			return err
		}
		own := filepath.Join(pkg.Dir, addedFile(b.ID))
		if added[own] == "" && (function == "" || e.Old == "") {
			added[own] = "package " + pkg.Name + "\n"
		}
		if function == "" {
			added[own] += e.New
			continue
		}
		added[filepath.Join(pkg.Dir, "zoo.go")] = fmt.Sprintf("package %s\n\nimport \"os\"\n\nvar planted = os.Getenv(%q)\n", pkg.Name, Variable)
		if changed[e.In] == nil {
			f, err := findIn(pkg, function)
			if err != nil {
				return err
			}
			changed[e.In] = &f
		}
		if e.Old == "" {
			added[own] += changed[e.In].call(e.New, "_"+strings.NewReplacer(".", "_", "-", "_").Replace(b.ID))
		} else {
			err = changed[e.In].Replace(e.Old, e.New)
		}
		if err == nil {
			_, err = parser.ParseExpr("func()" + changed[e.In].Body)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.In, err)
		}
	}
	maps.Copy(g.files, added)
	for name, f := range changed {
		g.addTwin(f, b.ID, name)
	}
	return nil
}

// addTwin makes the original function run f's body instead when the bug is planted. A line directive makes the
// compiler name the bug in its errors.
func (g plantedSources) addTwin(f *Function, bug, name string) {
	at, twin := overlay.Switch(f.Text, f.Decl, "planted", bug, f.Body)
	line := strings.Count(f.Text[:at], "\n") + 1
	g.heads.Add(f.File, at, fmt.Sprintf("\n//line %s%s:1\n%s\n//line %s:%d\n", twinLabel(bug), name, twin, f.File, line))
}

func (g plantedSources) write(dir string) (string, error) {
	for file := range g.heads {
		text, err := saved.ReadFile(file)
		if err != nil {
			return "", err
		}
		g.files[file] = g.heads.Apply(file, string(text))
	}
	return overlay.Write(g.root, dir, "", g.files)
}
