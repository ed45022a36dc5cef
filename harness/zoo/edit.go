package zoo

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/hunk"
	"zeyrho/steps/support/saved"
)

// Function is a function as it stands in the sources.
type Function struct {
	File string // its path
	Text string // the text of the whole file
	Decl *ast.FuncDecl
	Body string // the body's text, including its braces
}

// Find finds a step's function by its name, which is made of the package, the type (for a method)
// and the function, as in "replication.Replication.depose".
func Find(root, name string) (Function, error) {
	pkg, own, err := load(root, name, map[string]*build.Package{})
	if err != nil {
		return Function{}, err
	}
	return findIn(pkg, own)
}

// findIn finds a function in a package, by a name such as Queue.Take.
func findIn(pkg *build.Package, own string) (Function, error) {
	name := own[strings.LastIndex(own, ".")+1:]
	for _, file := range pkg.GoFiles {
		file = filepath.Join(pkg.Dir, file)
		text, err := saved.ReadFile(file)
		if err != nil {
			return Function{}, err
		}
		if !strings.Contains(string(text), name) { // parsing every file would take seconds for the whole zoo
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return Function{}, err
		}
		for _, d := range parsed.Decls {
			if d, ok := d.(*ast.FuncDecl); ok && NameOf(d) == own {
				f := Function{File: file, Text: string(text), Decl: d}
				f.Body = f.Source(d.Body)
				return f, nil
			}
		}
	}
	return Function{}, fmt.Errorf("there is no function %s in %s", own, pkg.Dir)
}

// load returns the package that name begins with and the rest of the name. Files for other systems
// are left out. It reads a package only if it is not in loaded, and adds it there.
func load(root, name string, loaded map[string]*build.Package) (pkg *build.Package, own string, err error) {
	parent, last := filepath.Split(name)
	base, own, _ := strings.Cut(last, ".")
	if pkg := loaded[parent+base]; pkg != nil {
		return pkg, own, nil
	}
	dirs := []string{filepath.Join(root, parent, base)}
	if parent == "" {
		dirs = PackagesNamed(root, base)
	}
	if len(dirs) != 1 {
		return nil, "", fmt.Errorf("%d packages of the steps are called %s; if there are several, give the path of one, as in steps/04-journal/store.Open", len(dirs), base)
	}
	if pkg, err = build.ImportDir(dirs[0], 0); err == nil {
		loaded[parent+base] = pkg
	}
	return pkg, own, err
}

// PackagesNamed returns the folders of that name directly below a step or, if there are none, one level deeper.
func PackagesNamed(root, name string) []string {
	dirs, _ := filepath.Glob(filepath.Join(root, "steps", "*", name)) // a bad pattern matches nothing
	if len(dirs) == 0 {
		dirs, _ = filepath.Glob(filepath.Join(root, "steps", "*", "*", name))
	}
	return dirs
}

// NameOf returns the name of a function, with its type if it is a method: Queue.Take.
func NameOf(d *ast.FuncDecl) string {
	if d.Recv == nil {
		return d.Name.Name
	}
	t := d.Recv.List[0].Type
	if p, ok := t.(*ast.StarExpr); ok {
		t = p.X
	}
	if g, ok := t.(*ast.IndexExpr); ok { // Queue[T]
		t = g.X
	}
	return fmt.Sprint(t) + "." + d.Name.Name
}

// Location returns the function's file, relative to root, and its first line: "steps/01-map/kv/map.go:12".
func (f Function) Location(root string) string {
	line := 1 + strings.Count(f.Text[:f.Decl.Pos()], "\n")
	return fmt.Sprintf("%s:%d", strings.TrimPrefix(f.File, root+"/"), line)
}

// Source returns the text of a part of the file.
func (f Function) Source(n ast.Node) string {
	return f.Text[n.Pos()-1 : n.End()-1] // positions count from 1, as there is one file
}

// Replace replaces the lines old of the body with fresh. They must occur exactly once, ignoring white space and
// comments: see [hunk.Hunk.Locate]. The white space around them stays, so a body of one line remains one line.
func (f *Function) Replace(old, fresh string) error {
	h := hunk.Hunk{Place: "the body"}
	for line := range strings.SplitSeq(strings.TrimSpace(old), "\n") {
		h.Lines = append(h.Lines, "-"+line)
	}
	inner := f.Body[1 : len(f.Body)-1] // without the braces
	changes, err := h.Locate(inner, hunk.IgnoreComments)
	if err != nil {
		return err
	}
	lines, c := slices.Collect(strings.Lines(inner)), changes[0]
	found := strings.Join(lines[c.From:c.To], "")
	lines = slices.Replace(lines, c.From, c.To, strings.Replace(found, strings.TrimSpace(found), fresh, 1))
	f.Body = "{" + strings.Join(lines, "") + "}"
	return nil
}

// call makes the body call the function other with the same parameters. It returns other's text,
// renamed with suffix. That text belongs in a separate file, because it has different imports.
func (f *Function) call(other, suffix string) string {
	name := f.Decl.Name.Name
	call := name + suffix + "(" + f.names(f.Decl.Type.Params) + ")"
	if f.Decl.Recv != nil {
		call = f.names(f.Decl.Recv) + "." + call
	}
	if f.Decl.Type.Results != nil {
		call = "return " + call
	}
	f.Body = "{ " + call + " }"
	return regexp.MustCompile(`(?m)^func (\(.*?\) )?`+name).ReplaceAllString(other, "${0}"+suffix) + "\n"
}

// names returns the parameters' names as an argument list. A blank parameter becomes its zero
// value.
func (f *Function) names(fields *ast.FieldList) string {
	var all []string
	for _, field := range fields.List {
		for _, n := range field.Names {
			if n.Name == "_" {
				n = ast.NewIdent("*new(" + f.Source(field.Type) + ")")
			}
			all = append(all, n.Name)
		}
	}
	return strings.Join(all, ", ")
}
