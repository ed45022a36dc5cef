package limits

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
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

// overlay is the JSON that go build -overlay reads.
type overlay struct {
	Replace map[string]string // which file to build in place of which
}

// ReadOverlay returns which file an overlay builds in place of which. If file is "", the map is empty.
func ReadOverlay(file string) (map[string]string, error) {
	o := overlay{Replace: map[string]string{}}
	if file == "" {
		return o.Replace, nil
	}

	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &o)
	}
	if err != nil {
		return nil, fmt.Errorf("read an overlay: %w", err)
	}
	return o.Replace, nil
}

// Overlay writes an overlay into dir with which go build turns the limits into variables. It
// returns the path to pass to -overlay. If base is not "", it is another overlay, whose changes
// are kept.
//
// Every line keeps its number. A limit that the sources no longer declare is left out.
func Overlay(root, dir, base string) (string, error) {
	replace, err := ReadOverlay(base)
	if err != nil {
		return "", err
	}
	o := overlay{replace}

	files, err := rewrite(root, o)
	if err != nil {
		return "", fmt.Errorf("turn the limits into variables: %w", err)
	}
	for file, text := range files {
		o.Replace[file] = filepath.Join(dir, strings.TrimPrefix(file, root))
		if err := write(o.Replace[file], text); err != nil {
			return "", err
		}
	}

	text, _ := json.Marshal(o) // strings always have a JSON form
	name := filepath.Join(dir, "overlay.json")
	return name, write(name, text)
}

func write(file string, text []byte) error {
	return errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, text, 0o644))
}

// rewrite returns the files that must change or be added, by path.
func rewrite(root string, o overlay) (map[string][]byte, error) {
	sources, err := filepath.Glob(filepath.Join(quoted(root), "steps", "*", "*", "*.go"))
	if err != nil {
		return nil, err
	}

	files := map[string][]byte{}
	for _, file := range sources {
		if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(filepath.Base(file), ".") {
			continue
		}
		actual, replaced := o.Replace[file]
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
			files[added] = l.source()
		}
	}
	return files, nil
}

// quoted returns a pattern for filepath.Glob that matches only dir.
func quoted(dir string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(dir)
}

// source returns a file that declares the variable for l.
func (l limit) source() []byte {
	return fmt.Appendf(nil, declaration, path.Base(l.dir), l.constant, l.kind, l.name(), l.kind[1:])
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
			if l, ok := find(pkg + "." + name.Name); ok {
				declared = append(declared, l)
			}
		}
		ast.Inspect(spec, func(n ast.Node) bool {
			name := qualified(pkg, n)
			if _, ok := find(name); ok {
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

func find(name string) (limit, bool) {
	i := slices.Index(names(), name)
	if i < 0 {
		return limit{}, false
	}
	return all[i], true
}
