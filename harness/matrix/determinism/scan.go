package determinism

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
)

// The advice that comes with a finding.
const (
	useEnvNow    = "a node is told the time: use Env.Now, and say in Wake when it needs its next turn"
	useEnvStart  = "a node has one thread of thought: let Env.Start do long work, and go on when it has ended"
	useEnvRand   = "draw from Env.Rand, which a simulation repeats"
	useOutbox    = "a node reaches others through its outbox"
	useDisk      = "a node has the disk that it is given, a disk.Disk"
	useSorted    = "it comes in another order on every run: sort the keys (slices.Sorted(maps.Keys(m))), or keep a slice"
	useIntegers  = "it may differ from one processor to the next: use integers"
	useField     = "all nodes of a process would share it: make it a field"
	useOwnFiles  = "it belongs to what drives a node: move it, or do without"
	useKnownOnes = "nobody has checked whether it behaves the same every time: if it does, name it in harness/matrix/determinism"
)

// harmless lists the packages that behave the same every time, apart from the names in unwanted.
var harmless = []string{
	"bufio", "bytes", "cmp", "container/heap", "container/list", "context", "crypto/sha256", "encoding/base32", "encoding/base64",
	"encoding/binary", "encoding/hex", "encoding/json", "errors", "fmt", "hash", "hash/crc32", "hash/crc64", "hash/fnv", "io", "io/fs",
	"iter", "maps", "math", "math/bits", "reflect", "regexp", "slices", "sort", "strconv", "strings", "time", "unicode",
	"unicode/utf16", "unicode/utf8",
	"zeyrho/steps/04-journal/disk",
}

// unwanted maps forbidden packages and names to advice on what to do instead.
var unwanted = map[string]string{
	"crypto/rand": useEnvRand, "math/rand": useEnvRand, "math/rand/v2": useEnvRand, "hash/maphash": useEnvRand,
	"net": useOutbox, "net/http": useOutbox, "os": useDisk, "os/exec": useDisk, "path/filepath": useDisk, "syscall": useDisk,
	"sync": useEnvStart, "sync/atomic": useEnvStart, "runtime": useEnvStart, "golang.org/x/sync/errgroup": useEnvStart,

	"time.Now": useEnvNow, "time.Since": useEnvNow, "time.Until": useEnvNow, "time.Sleep": useEnvNow, "time.After": useEnvNow,
	"time.AfterFunc": useEnvNow, "time.Tick": useEnvNow, "time.NewTimer": useEnvNow, "time.NewTicker": useEnvNow,
	"context.WithTimeout": useEnvNow, "context.WithDeadline": useEnvNow, "context.AfterFunc": useEnvStart,
	"context.WithTimeoutCause": useEnvNow, "context.WithDeadlineCause": useEnvNow,
	"maps.Keys": useSorted, "maps.Values": useSorted, "maps.All": useSorted,
	"fmt.Print": useOutbox, "fmt.Println": useOutbox, "fmt.Printf": useOutbox,
	"fmt.Scan": useOutbox, "fmt.Scanln": useOutbox, "fmt.Scanf": useOutbox,
	"zeyrho/steps/03-server/session.NewIncarnation": useEnvRand,
	"zeyrho/steps/04-journal/disk.OpenDir":          useDisk,
}

// run looks for breaches of all rules.
func (s *scan) run() []Breach {
	for _, f := range s.files {
		for _, imp := range f.Imports {
			s.imports(imp)
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && slices.Contains(s.But, fn.Name.Name) {
				s.excuse(fn)
			} else {
				s.walk(d)
			}
		}
	}
	for _, name := range append(slices.Clone(s.May), s.But...) {
		if !slices.Contains(s.used, name) {
			s.found = append(s.found, Breach{s.Dir, "the exception for " + name + " is no longer needed", "take it out of NodePackages"})
		}
	}
	return s.found
}

// excuse scans a function only to see whether its exception is still needed.
func (s *scan) excuse(fn *ast.FuncDecl) {
	before := s.found
	s.found = nil
	s.walk(fn)
	if len(s.found) > 0 {
		s.used = append(s.used, fn.Name.Name)
	}
	s.found = before
}

func (s *scan) walk(d ast.Decl) {
	sorted := map[ast.Node]bool{} // functions whose result is sorted at once
	ast.Inspect(d, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			s.sorts(n, sorted)
			s.converts(n)
		case *ast.Ident:
			s.uses(n)
		case *ast.SelectorExpr:
			s.names(n, sorted[n])
		case ast.Stmt:
			s.statement(n)
		case ast.Expr:
			s.expression(n)
		}
		return true
	})
}

func (s *scan) imports(imp *ast.ImportSpec) {
	p := strings.Trim(imp.Path.Value, "\"`")
	if imp.Name != nil && imp.Name.Name == "." {
		s.breach(imp.Pos(), "imports ."+p, "then nobody sees where a name comes from: leave the dot out")
	}
	isNode := func(n Package) bool { return strings.HasSuffix(p, "/"+n.Dir) }
	switch {
	case slices.Contains(s.May, p):
		s.used = append(s.used, p)
	case !slices.Contains(harmless, p) && !slices.ContainsFunc(s.nodes, isNode):
		s.breach(imp.Pos(), "imports "+p, cmp.Or(unwanted[p], useKnownOnes))
	}
}

// sorts records the calls whose results are passed straight to a sorting function.
func (s *scan) sorts(call *ast.CallExpr, sorted map[ast.Node]bool) {
	if name := s.callee(call.Fun); name != "slices.Sorted" && name != "slices.SortedFunc" {
		return
	}
	if keys, ok := call.Args[0].(*ast.CallExpr); ok {
		sorted[ast.Unparen(keys.Fun)] = true
	}
}

// callee returns the qualified name of the package-level function that x refers to, or "" if there is none.
func (s *scan) callee(x ast.Expr) string {
	if sel, ok := ast.Unparen(x).(*ast.SelectorExpr); ok {
		if obj := s.info.Uses[sel.Sel]; isPackageLevel(obj) {
			return obj.Pkg().Path() + "." + obj.Name()
		}
	}
	return ""
}

// names checks a pkg.Name against unwanted.
func (s *scan) names(sel *ast.SelectorExpr, sorted bool) {
	name := s.callee(sel)
	if instead, bad := unwanted[name]; bad && !sorted {
		s.breach(sel.Pos(), path.Base(name), instead)
	}
}

// uses checks for names of this package that are declared in files outside the node.
func (s *scan) uses(id *ast.Ident) {
	obj := s.info.Uses[id]
	if obj == nil || obj.Pkg() != s.pkg {
		return
	}
	if file := s.fileOf(obj.Pos()); slices.Contains(s.Not, file) {
		s.breach(id.Pos(), id.Name+" is declared in "+file, useOwnFiles)
	}
}

func (s *scan) statement(n ast.Stmt) {
	switch n := n.(type) {
	case *ast.GoStmt:
		s.breach(n.Pos(), "go", useEnvStart)
	case *ast.SelectStmt:
		s.breach(n.Pos(), "select", useEnvStart)
	case *ast.SendStmt:
		s.breach(n.Pos(), "a send on a channel", useEnvStart)
	case *ast.RangeStmt:
		switch {
		case s.is(n.X, isA[*types.Map]):
			s.breach(n.Pos(), "a range over a map", useSorted)
		case s.is(n.X, isA[*types.Chan]):
			s.breach(n.Pos(), "a range over a channel", useEnvStart)
		}
	case *ast.IncDecStmt:
		s.assigns(n.X)
		if s.is(n.X, isFloat) {
			s.breach(n.Pos(), n.Tok.String()+" on a float", useIntegers)
		}
	case *ast.AssignStmt:
		if n.Tok == token.DEFINE {
			return
		}
		for _, x := range n.Lhs {
			s.assigns(x)
		}
		if n.Tok != token.ASSIGN && s.is(n.Lhs[0], isFloat) {
			s.breach(n.Pos(), n.Tok.String()+" on a float", useIntegers)
		}
	}
}

func (s *scan) expression(n ast.Expr) {
	switch n := n.(type) {
	case *ast.ChanType:
		s.breach(n.Pos(), "a channel", useEnvStart)
	case *ast.UnaryExpr:
		switch {
		case n.Op == token.ARROW:
			s.breach(n.Pos(), "a receive from a channel", useEnvStart)
		case n.Op == token.SUB && s.info.Types[n].Value == nil && s.is(n.X, isFloat):
			s.breach(n.Pos(), "- on a float", useIntegers)
		}
	case *ast.BinaryExpr:
		if s.info.Types[n].Value == nil && (s.is(n.X, isFloat) || s.is(n.Y, isFloat)) {
			s.breach(n.Pos(), n.Op.String()+" on floats", useIntegers)
		}
	}
}

// converts checks for conversions of floats to other types.
func (s *scan) converts(call *ast.CallExpr) {
	to := s.info.Types[call.Fun]
	if !to.IsType() || len(call.Args) != 1 || s.info.Types[call].Value != nil {
		return
	}
	if s.is(call.Args[0], isFloat) && !mayBe(to.Type, isFloat) {
		s.breach(call.Pos(), "a float becomes "+to.Type.String(), useIntegers)
	}
}

// assigns checks the target of an assignment: a package-level variable would be shared.
func (s *scan) assigns(x ast.Expr) {
	switch at := ast.Unparen(x).(type) {
	case *ast.IndexExpr:
		s.assigns(at.X)
	case *ast.StarExpr:
		s.assigns(at.X)
	case *ast.SelectorExpr:
		s.assigns(at.X)   // a variable that has this field,
		s.assigns(at.Sel) // or a variable of another package
	case *ast.Ident:
		if v, ok := s.info.Uses[at].(*types.Var); ok && isPackageLevel(v) {
			s.breach(at.Pos(), "writes to "+v.Name()+", a variable of a package", useField)
		}
	}
}

func isPackageLevel(obj types.Object) bool {
	return obj != nil && obj.Pkg() != nil && obj.Parent() == obj.Pkg().Scope()
}

// is reports whether the type of x is of the given kind, whatever its name.
func (s *scan) is(x ast.Expr, kind func(types.Type) bool) bool {
	t := s.info.Types[x]
	return t.IsValue() && mayBe(t.Type, kind)
}

// mayBe reports whether t is of the given kind. For a type parameter, it reports whether any type
// that it may stand for is.
func mayBe(t types.Type, kind func(types.Type) bool) bool {
	switch t := t.Underlying().(type) {
	case *types.Interface:
		for one := range t.EmbeddedTypes() {
			if mayBe(one, kind) {
				return true
			}
		}
	case *types.Union:
		for one := range t.Terms() {
			if mayBe(one.Type(), kind) {
				return true
			}
		}
	}
	return kind(t.Underlying())
}

func isA[T types.Type](t types.Type) bool {
	_, ok := t.(T)
	return ok
}

func isFloat(t types.Type) bool {
	b, ok := t.(*types.Basic)
	return ok && b.Info()&(types.IsFloat|types.IsComplex) != 0
}
