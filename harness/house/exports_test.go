package house_test

import (
	"flag"
	"go/ast"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/house"
	"zeyrho/harness/internal/sys/testdir"
)

var refresh = flag.Bool("refresh", false, "rewrite exports.txt from the sources")

// Other programs may use whatever is exported, so it has to stay for ever. The list makes every new
// export show in a review, as api/go1.txt does for Go.
func TestExportsAreListed(t *testing.T) {
	names := exports(repository(t))
	if *refresh {
		require.NoError(t, os.WriteFile("exports.txt", []byte(strings.Join(names, "\n")+"\n"), 0o644))
	}
	text := testdir.Text(t, "exports.txt")
	listed := strings.Fields(text)

	for _, name := range without(names, listed) {
		t.Errorf("%s is newly exported; unless other programs need it, unexport it or move it below internal/", name)
	}
	for _, name := range without(listed, names) {
		t.Errorf("%s is gone; if it was released, keep it in the package's compat.go", name)
	}
	if !slices.Equal(names, listed) {
		t.Error("harness/house/exports.txt differs from the files that git tracks. If that is intended, rewrite it:\n" +
			"go test ./harness/house -run ExportsAreListed -refresh")
	}
}

func TestOnlyWhatOtherProgramsCanNameIsAnExport(t *testing.T) {
	const one = "package p\nfunc Hidden() {}"
	tree := read(t, map[string]string{
		"steps/p/p.go": `package p
			const A, b = 1, 2
			var V int
			func F() { type Local int }
			type I interface { M(); m(); io.Closer }
			type T[K any] struct { X, y int; *inner; kv.Map }
			func (*T[K]) Do() {}
			func (T[K]) do() {}
			type inner struct { Z int; *inner }
			type unused struct { W int }
			func (unused) String() string`,
		"steps/p/p_linux.go":      "package p\nfunc F() {}\nfunc (inner) Promoted() {}",
		"steps/p/alias.go":        "package p\nimport \"zeyrho/steps/p/internal/r\"\ntype R = r.Run",
		"steps/p/internal/r/r.go": "package r\ntype Run struct{ Seed, mu int }\nfunc (Run) Must() {}\ntype Other int",
		"steps/p/p_test.go":       one,
		"steps/p/internal/q/q.go": one,
		"harness/internal/q.go":   one,
		"exercises/q/q.go":        one,
		"harness/main.go":         "package main\nfunc Hidden() {}",
	})

	var want []string
	for name := range strings.FieldsSeq("A F I I.Closer I.M R R.Must R.Seed T T.Do T.Map T.Promoted T.X T.Z V") {
		want = append(want, "steps/p."+name)
	}
	require.Equal(t, want, exports(tree))
}

// without returns the names in all that are not in others.
func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) })
}

// exports returns the sorted names that other programs can use, such as steps/01-map/kv.Map.Apply.
func exports(t *house.Tree) (all []string) {
	packages, offered := map[string]declarations{}, map[string]bool{}
	for _, f := range t.Go {
		if f.Test() {
			continue
		}
		offered[f.Dir()] = importable(f)
		if packages[f.Dir()] == nil {
			packages[f.Dir()] = declarations{}
		}
		packages[f.Dir()].addFile(f)
	}

	for dir, declared := range packages {
		for name := range declared {
			if !offered[dir] || !ast.IsExported(name) {
				continue
			}
			all = append(all, dir+"."+name)
			for _, member := range declared.exportedMembers(name, map[string]bool{}) {
				all = append(all, dir+"."+name+"."+member)
			}
			for _, member := range membersBehindAlias(packages, offered, declared[name]) {
				all = append(all, dir+"."+name+"."+member)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all) // files for different systems declare the same names
}

// membersBehindAlias returns the members that an alias offers of a type in an internal package, since those are
// listed nowhere else. declared describes the alias.
func membersBehindAlias(packages map[string]declarations, offered map[string]bool, declared []member) []string {
	if len(declared) != 1 || declared[0].aliasIn == "" || offered[declared[0].aliasIn] {
		return nil
	}
	target, name := packages[declared[0].aliasIn], declared[0].name
	return append(target.exportedMembers(name, map[string]bool{}), membersBehindAlias(packages, offered, target[name])...)
}

// importable reports whether f belongs to a package that is offered to other programs.
func importable(f *house.File) bool {
	dirs := strings.Split(f.Dir(), "/")
	offered := dirs[0] == "steps" || dirs[0] == "harness"
	return offered && !slices.Contains(dirs, "internal") && !f.Main() && !f.Test()
}

// declarations holds the top-level names of a package, each with its fields and methods.
type declarations map[string][]member

type member struct {
	name     string
	embedded bool
	aliasIn  string // if set, this is not a member: the type is an alias for the type name in that folder
}

func (d declarations) add(name string, members ...member) { d[name] = append(d[name], members...) }

func (d declarations) addFile(f *house.File) {
	ast.Inspect(f.AST, func(n ast.Node) (descend bool) {
		switch n := n.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.ValueSpec:
			for _, name := range n.Names {
				d.add(name.Name)
			}
		case *ast.TypeSpec:
			d.add(n.Name.Name, append(membersOf(n.Type), aliasTarget(f, n)...)...)
		case *ast.FuncDecl:
			if n.Recv == nil {
				d.add(n.Name.Name)
			} else {
				d.add(typeName(n.Recv.List[0].Type), member{name: n.Name.Name})
			}
		}
		return false
	})
}

// exportedMembers includes the members that a type gets from the unexported types that it embeds,
// since those are listed nowhere else.
func (d declarations) exportedMembers(name string, seen map[string]bool) (names []string) {
	seen[name] = true
	for _, m := range d[name] {
		switch {
		case m.aliasIn != "":
		case ast.IsExported(m.name):
			names = append(names, m.name)
		case m.embedded && !seen[m.name]:
			names = append(names, d.exportedMembers(m.name, seen)...)
		}
	}
	return names
}

// aliasTarget returns the type in another of our packages for which spec declares an alias, or nil.
func aliasTarget(f *house.File, spec *ast.TypeSpec) []member {
	target, isQualified := spec.Type.(*ast.SelectorExpr)
	if !spec.Assign.IsValid() || !isQualified {
		return nil
	}
	for _, imp := range f.Imports() {
		if dir, isOwn := strings.CutPrefix(imp, "zeyrho/"); isOwn && path.Base(dir) == typeName(target.X) {
			return []member{{name: target.Sel.Name, aliasIn: dir}}
		}
	}
	return nil
}

// membersOf returns the fields of a struct or the methods of an interface.
func membersOf(t ast.Expr) (members []member) {
	var fields []*ast.Field
	switch t := t.(type) {
	case *ast.StructType:
		fields = t.Fields.List
	case *ast.InterfaceType:
		fields = t.Methods.List
	}

	for _, f := range fields {
		if len(f.Names) == 0 {
			members = append(members, member{name: typeName(f.Type), embedded: true})
		}
		for _, name := range f.Names {
			members = append(members, member{name: name.Name})
		}
	}
	return members
}

// typeName returns T for *T, p.T and T[K], or "" if t has no name.
func typeName(t ast.Expr) string {
	switch t := t.(type) {
	case *ast.Ident:
		return t.Name
	case *ast.SelectorExpr:
		return t.Sel.Name
	case *ast.StarExpr:
		return typeName(t.X)
	case *ast.IndexExpr:
		return typeName(t.X)
	case *ast.IndexListExpr:
		return typeName(t.X)
	}
	return ""
}
