// Package layout checks the repository's layout and import rules.
//
// A layout that is only written down is soon forgotten, so here the rules are functions, and this
// package's tests run them. A finding names the file, the rule and what to do. Whatever the common
// linters can check is left to them; see harness/scripts/check.sh.
package layout

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os/exec"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
)

// File is a Go file of the repository.
type File struct {
	Path string // path from the root, with slashes
	AST  *ast.File
	fset *token.FileSet
}

// Test reports whether f is a test file.
func (f *File) Test() bool { return strings.HasSuffix(f.Path, "_test.go") }

// Dir returns the directory of f.
func (f *File) Dir() string { return path.Dir(f.Path) }

// Main reports whether f belongs to a program.
func (f *File) Main() bool { return f.AST.Name.Name == "main" }

// program reports whether f belongs to a program or to the package that holds a step's program.
func (f *File) program() bool { return f.Main() || isCommand(f.Dir()) }

// isCommand reports whether dir is the package that holds a step's program.
func isCommand(dir string) bool {
	return path.Dir(path.Dir(dir)) == "steps" && path.Base(dir) == "command"
}

// Imports returns the paths that f imports.
func (f *File) Imports() []string {
	return slicesx.Map(f.AST.Imports, func(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") })
}

// Tree is the repository: the names of all its files, and its Go files parsed.
type Tree struct {
	Names []string
	Go    []*File
}

// Read reads the named files. It skips files that no longer exist and does not parse Go files below
// a testdata directory.
func Read(fsys fs.FS, names []string) (*Tree, error) {
	t := &Tree{}
	for _, name := range names {
		text, err := fs.ReadFile(fsys, name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		t.Names = append(t.Names, name)
		if path.Ext(name) != ".go" || strings.Contains(name, "testdata/") {
			continue
		}
		fset := token.NewFileSet()
		syntax, err := parser.ParseFile(fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		t.Go = append(t.Go, &File{name, syntax, fset})
	}
	return t, nil
}

// Tracked returns the files that git knows below root.
func Tracked(root string) ([]string, error) {
	out, err := exec.Command("git", "-C", root, "ls-files", "-z").Output()
	if err != nil {
		return nil, fmt.Errorf("git ls-files: %w", err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"), nil
}

// A Rule looks at a tree and says what is wrong with it.
type Rule func(*Tree) []string

// TopLevel is the rule that the top of the repository holds only what belongs there.
func TopLevel(t *Tree) (found []string) {
	allowed := []string{"steps", "docs", "exercises", "solutions", "harness",
		"go.mod", "go.sum", "README.md", "Makefile", "mkdocs.yml", "LICENSE"}
	for _, name := range t.Names {
		top, _, _ := strings.Cut(name, "/")
		if strings.HasPrefix(top, ".") || slices.Contains(allowed, top) {
			continue
		}
		found = append(found, fmt.Sprintf("%s: does not belong at the top level; move it into one of %s", top, strings.Join(allowed[:5], ", ")))
	}
	return slices.Compact(found)
}

// stepOf returns the number of the step that a path lies in, or "".
func stepOf(p string) string {
	rest, ok := strings.CutPrefix(p, "steps/")
	if !ok || strings.HasPrefix(rest, "support/") { // the plumbing that the steps share
		return ""
	}
	number, _, _ := strings.Cut(rest, "-")
	return number
}

// Recipes is the rule that every step has a program, a README and a recipe.
func Recipes(t *Tree) (found []string) {
	var steps []string
	for _, name := range t.Names {
		if parts := strings.Split(name, "/"); stepOf(name) != "" && len(parts) > 2 && !slices.Contains(steps, parts[1]) {
			steps = append(steps, parts[1])
		}
	}
	for _, step := range steps {
		for _, name := range []string{"main.go", "README.md", "store/open.go"} {
			if p := path.Join("steps", step, name); !slices.Contains(t.Names, p) {
				found = append(found, p+": every step has one, and it is missing")
			}
		}
	}
	return found
}

// OutsideTests is the rule that a step's tests use its packages from the outside, so that a whole
// package can be replaced and tested again.
func OutsideTests(t *Tree) (found []string) {
	for _, f := range t.Go {
		if f.Test() && stepOf(f.Path) != "" && !f.program() && !strings.HasSuffix(f.AST.Name.Name, "_test") {
			found = append(found, fmt.Sprintf("%s: is in package %s; a step's tests use the exported API only, so make it %[2]s_test", f.Path, f.AST.Name.Name))
		}
	}
	return found
}

// NoMagic is the rule that nothing runs before main and no test sleeps to wait for something. A
// test that imports testing/synctest may sleep, because its time is virtual.
func NoMagic(t *Tree) (found []string) {
	for _, f := range t.Go {
		wakes := f.Test() && !slices.Contains(f.Imports(), "testing/synctest")
		for n := range ast.Preorder(f.AST) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil && n.Name.Name == "init" && !f.Test() {
					found = append(found, fmt.Sprintf("%s: init runs behind the reader's back; call it by name", f.fset.Position(n.Pos())))
				}
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok && wakes && x.Name == "time" && n.Sel.Name == "Sleep" {
					found = append(found, fmt.Sprintf("%s: time.Sleep in a test; wait for the condition itself, or use testing/synctest", f.fset.Position(n.Pos())))
				}
			}
		}
	}
	return found
}

// SlowTests is the rule that a slow test runs only when it is asked for. One that relies on testing.Short
// would run in plain go test ./..., and in every tier.
func SlowTests(t *Tree) (found []string) {
	for _, f := range t.Go {
		for n := range ast.Preorder(f.AST) {
			if name, ok := n.(*ast.SelectorExpr); ok && types.ExprString(name) == "testing.Short" {
				found = append(found, fmt.Sprintf("%s: testing.Short is false in plain go test; use slow.Full of harness/util/slow", f.fset.Position(n.Pos())))
			}
		}
	}
	return found
}
