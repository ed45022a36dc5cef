package limits

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/util/overlay"
)

// suffix is appended to the name of a limit's constant, so that a variable can have that name.
const suffix = "_real"

// declaration is a file that declares the variable for a limit. Its arguments are the package, the
// constant, its type, the limit's name, and the type without its first letter.
const declaration = `package %[1]s

import limitFlag "flag"

var %[2]s %[3]s

func init() { limitFlag.I%[5]sVar(&%[2]s, %[4]q, %[2]s` + suffix + `, "") }
`

// Overlay writes an overlay into dir with which go build turns the limits into variables. It
// returns the path to pass to -overlay. If base is not "", it is another overlay, whose changes
// are kept.
//
// Every line keeps its number. A limit that the sources no longer declare is left out.
func Overlay(root, dir, base string) (string, error) {
	replace, err := overlay.Read(base)
	if err != nil {
		return "", err
	}

	files, err := rewrite(root, replace)
	if err != nil {
		return "", fmt.Errorf("turn the limits into variables: %w", err)
	}
	return overlay.Write(root, dir, base, files)
}

// rewrite returns the files that must change or be added, by path.
func rewrite(root string, replace map[string]string) (map[string][]byte, error) {
	var sources []string
	for _, pattern := range []string{"steps/*/*/*.go", "steps/*/*/*/*.go"} {
		found, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are valid
		sources = append(sources, found...)
	}

	files := map[string][]byte{}
	for _, source := range sources {
		file := filepath.Join(root, source)
		if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(filepath.Base(file), ".") {
			continue
		}
		actual, replaced := replace[file]
		if !replaced {
			actual = file
		}
		if actual == "" { // the overlay deletes it
			continue
		}
		text, err := os.ReadFile(actual)
		if err != nil {
			return nil, err
		}

		changed, declared := renameConstants(filepath.Base(filepath.Dir(file)), text)
		if !bytes.Equal(changed, text) {
			files[file] = changed
		}
		for _, l := range declared {
			added := filepath.Join(filepath.Dir(file), "limit_"+strings.ToLower(l.constant)+".go")
			files[added] = fmt.Appendf(nil, declaration, path.Base(l.dir), l.constant, l.kind, l.name(), l.kind[1:])
		}
	}
	return files, nil
}

// renameConstants appends suffix to every limit that the constants of a file in pkg mention. So a
// constant that is derived from a limit stays a constant, and keeps its real value. It also returns
// the limits that the file declares.
func renameConstants(pkg string, text []byte) (changed []byte, declared []limit) {
	mentioned := func(l limit) bool { return bytes.Contains(text, []byte(l.constant)) }
	if !slices.ContainsFunc(all, mentioned) {
		return text, nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return text, nil // the compiler will say what is wrong
	}

	var ends []int // where each mention ends
	for _, spec := range constants(file) {
		for _, name := range spec.Names {
			if i := slices.Index(names(), pkg+"."+name.Name); i >= 0 {
				declared = append(declared, all[i])
			}
		}
		ast.Inspect(spec, func(n ast.Node) bool {
			name := qualified(pkg, n)
			if slices.Contains(names(), name) {
				ends = append(ends, int(n.End()-file.FileStart))
			}
			return name == ""
		})
	}

	changed = slices.Clone(text)
	for _, end := range slices.Backward(ends) {
		changed = slices.Insert(changed, end, []byte(suffix)...)
	}
	return changed, declared
}

// constants returns the declarations of a file's constants, apart from those in functions.
func constants(file *ast.File) (specs []*ast.ValueSpec) {
	for _, d := range file.Decls {
		if d, ok := d.(*ast.GenDecl); ok && d.Tok == token.CONST {
			for _, spec := range d.Specs {
				specs = append(specs, spec.(*ast.ValueSpec))
			}
		}
	}
	return specs
}

// qualified returns the name that n stands for in pkg, such as "twophase.Most", or "" if n is not a
// name.
func qualified(pkg string, n ast.Node) string {
	switch n := n.(type) {
	case *ast.Ident:
		return pkg + "." + n.Name
	case *ast.SelectorExpr:
		return fmt.Sprint(n.X, ".", n.Sel)
	}
	return ""
}
