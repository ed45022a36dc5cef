package mistakes

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/util/overlay"
)

// Variable is the environment variable that chooses a store in a combined program. If it is not set,
// the name of the program's file does.
const Variable = "ZEYRHO_STORE"

const switchFile = `package main

import (
	"os"
	"path/filepath"
)

var chosenStore = func() string {
	if name := os.Getenv("` + Variable + `"); name != "" || len(os.Args) == 0 {
		return name
	}
	return filepath.Base(os.Args[0])
}()
`

// Combine returns one program that holds base and stores, because a build takes longer than many a test.
// A function that a store changes gets both bodies: see [overlay.Switch].
//
// A store may also add imports, and declarations that do nothing until they are used. One that does more,
// say to a type or a constant, is left out and named in alone.
func Combine(base Source, stores map[string]Source) (combined Source, alone []string, err error) {
	c := combination{base: base, added: map[string]declaration{}, twins: overlay.Insertions{}}
	if c.original, err = declarations(base); err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(stores)) {
		if !c.add(name, stores[name]) {
			alone = append(alone, name)
		}
	}
	return c.source(), alone, nil
}

// declaration is an import, or anything else at the top of a Go file.
type declaration struct {
	file       string
	function   *ast.FuncDecl // nil for anything else
	head, body string        // only a function has a body
	isImport   bool
	isInert    bool // adding it to a program changes nothing
}

type combination struct {
	base            Source
	original, added map[string]declaration
	twins           overlay.Insertions
}

// add reports whether a store could be added. If not, it adds no part of it.
func (c combination) add(name string, store Source) bool {
	own, err := declarations(store)
	if err != nil || !c.admits(store, own) { // the compiler will explain the error
		return false
	}
	for key, d := range own {
		old, exists := c.original[key]
		switch {
		case !exists:
			c.added[key] = d
		case d.body != old.body:
			at, twin := overlay.Switch(c.base[old.file], old.function, "chosenStore", name, d.body)
			c.twins.Add(old.file, at, "\n"+twin+"\n")
		}
	}
	return true
}

func (c combination) admits(store Source, own map[string]declaration) bool {
	for file, text := range store {
		if !isMainFile(file) && text != c.base[file] {
			return false
		}
	}
	for key, d := range own {
		if old, exists := c.original[key]; exists {
			if d.file != old.file || !slices.Equal(strings.Fields(d.head), strings.Fields(old.head)) {
				return false
			}
		} else if other, taken := c.added[key]; !d.isInert || taken && other.file+other.head+other.body != d.file+d.head+d.body {
			return false
		}
	}
	for key, old := range c.original {
		if _, kept := own[key]; !kept && !old.isInert {
			return false
		}
	}
	return true
}

func (c combination) source() Source {
	s := maps.Clone(c.base)
	s["chosen_store.go"] = switchFile
	for file := range c.twins {
		s[file] = c.twins.Apply(file, s[file])
	}
	const clause = "package main\n"
	for _, key := range slices.Sorted(maps.Keys(c.added)) {
		d := c.added[key]
		if s[d.file] == "" {
			s[d.file] = clause
		}
		if d.isImport {
			s[d.file] = strings.Replace(s[d.file], clause, clause+"import "+d.head+"\n", 1)
		} else {
			s[d.file] += "\n" + d.head + d.body + "\n"
		}
	}
	return s
}

func isMainFile(file string) bool {
	return path.Ext(file) == ".go" && path.Dir(file) == "." && !strings.HasSuffix(file, "_test.go")
}

// declarations returns those of package main, each by a key that it keeps when it is changed.
func declarations(s Source) (map[string]declaration, error) {
	all := map[string]declaration{}
	for file, text := range s {
		if !isMainFile(file) {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		between := func(from, to token.Pos) string { return text[from-1 : to-1] } // positions count from 1
		for _, i := range tree.Imports {
			spec := between(i.Pos(), i.End())
			all[file+" "+spec] = declaration{file: file, head: spec, isImport: true, isInert: i.Name == nil}
		}
		for _, d := range tree.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				all[functionKey(file, d, between)] = declaration{
					file: file, function: d, head: between(d.Pos(), d.Body.Pos()), body: between(d.Body.Pos(), d.End()),
					isInert: d.Name.Name != "init" && !d.Name.IsExported(), // such as String, which fmt would find
				}
			case *ast.GenDecl:
				if d.Tok != token.IMPORT && len(d.Specs) > 0 {
					all[firstName(d)] = declaration{file: file, head: between(d.Pos(), d.End()), isInert: !hasCall(d)}
				}
			}
		}
	}
	return all, nil
}

func functionKey(file string, d *ast.FuncDecl, between func(from, to token.Pos) string) string {
	switch {
	case d.Recv != nil:
		return between(d.Recv.List[0].Type.Pos(), d.Recv.List[0].Type.End()) + "." + d.Name.Name
	case d.Name.Name == "init": // there may be several
		return fmt.Sprint(file, " init ", d.Pos())
	}
	return d.Name.Name
}

func firstName(d *ast.GenDecl) string {
	if t, isType := d.Specs[0].(*ast.TypeSpec); isType {
		return t.Name.Name
	}
	return d.Specs[0].(*ast.ValueSpec).Names[0].Name
}

func hasCall(d ast.Node) bool {
	for n := range ast.Preorder(d) {
		if _, isCall := n.(*ast.CallExpr); isCall {
			return true
		}
	}
	return false
}
