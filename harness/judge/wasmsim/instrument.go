package wasmsim

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"
)

// instrumenter adds calls of the guest package to the reader's files. It adds no line, so that a panic
// names the reader's own. It goes by names and not by types: a call too many does no harm, because Go may
// stop a goroutine anywhere.
type instrumenter struct {
	guestImportPath string          // the import path of the guest package
	goroutineFuncs  map[string]bool // the names of the functions that run as goroutines
}

// edits are the changes to one file.
type edits struct {
	file       *sourceFile
	insertions map[token.Pos]string // what is inserted before each position
}

func (in instrumenter) instrument(f *sourceFile) []byte {
	e := edits{f, map[token.Pos]string{}}
	for n := range ast.Preorder(f.tree) {
		for _, statement := range statementsOf(n) {
			if at, what := firstBlockingOp(statement); what != "" {
				e.addYieldPoint(statement.Pos(), at, what)
			}
		}
		for _, body := range in.goroutineBodiesAt(n) {
			e.addYieldPoint(body.Lbrace+1, body.Lbrace, "the start of "+describeFunction(n))
		}
		switch n := n.(type) {
		case *ast.SelectStmt:
			e.addLastCase(n)
		case *ast.CallExpr:
			e.wrapCall(n)
		case *ast.SelectorExpr:
			e.replaceFlock(n)
		}
	}
	if len(e.insertions) > 0 {
		e.insertions[f.tree.Name.End()] = fmt.Sprintf("; import %s %q", guestPackage, in.guestImportPath)
	}

	var text []byte
	for i, b := range f.text {
		text = append(text, e.insertions[f.positions.Pos(i)]...)
		text = append(text, b)
	}
	for _, spec := range f.tree.Imports {
		if importPath(spec) == "os/signal" {
			text = bytes.Replace(text, []byte(spec.Path.Value), []byte(strconv.Quote(in.guestImportPath+"/signal")), 1)
		}
	}
	return text
}

// addYieldPoint lets the simulator hold up a goroutine before a position. It names the place by the line of
// what.
func (e edits) addYieldPoint(before, line token.Pos, what string) {
	reach := "Reach"
	if what == beforeLock || what == beforeRLock {
		reach = "ReachLock"
	}
	e.insertions[before] += fmt.Sprintf("%s.%s(%q); ", guestPackage, reach, e.file.fileAndLine(line)+", "+what)
}

// statementsOf returns the statements that lie directly in n.
func statementsOf(n ast.Node) []ast.Stmt {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}

// firstBlockingOp finds the first thing in a statement at which it may wait for another goroutine. It
// returns "" if there is none. The blocks inside the statement do not count.
func firstBlockingOp(statement ast.Stmt) (at token.Pos, what string) {
	ast.Inspect(statement, func(n ast.Node) bool {
		switch n.(type) {
		case nil, *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.DeferStmt:
			return false
		}
		if what == "" {
			at, what = n.Pos(), blockingOp(n)
		}
		return what == ""
	})
	return at, what
}

// The names of the places at which a goroutine takes a lock.
const (
	beforeLock  = "before Lock"
	beforeRLock = "before RLock"
)

func blockingOp(n ast.Node) string {
	switch n := n.(type) {
	case *ast.SelectStmt:
		return "before a select"
	case *ast.SendStmt:
		return "before a send"
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return "before a receive"
		}
	case *ast.CallExpr:
		if what := "before " + unqualifiedName(n.Fun); what == beforeLock || what == beforeRLock {
			return what
		}
	}
	return ""
}

// unqualifiedName returns f for f, x.f and f[T]. For anything else it returns "".
func unqualifiedName(x ast.Expr) string {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		return x.Name
	case *ast.SelectorExpr:
		return x.Sel.Name
	case *ast.IndexExpr:
		return unqualifiedName(x.X)
	case *ast.IndexListExpr:
		return unqualifiedName(x.X)
	}
	return ""
}

// goroutineFuncAt returns the function that n starts as a goroutine, or nil.
func goroutineFuncAt(n ast.Node) ast.Expr {
	switch n := n.(type) {
	case *ast.GoStmt:
		return n.Call.Fun
	case *ast.CallExpr:
		if name := unqualifiedName(n.Fun); len(n.Args) > 0 && (name == "Go" || name == "AfterFunc") {
			return n.Args[len(n.Args)-1]
		}
	}
	return nil
}

// goroutineFuncsIn returns the names of the functions that these files start as goroutines.
func goroutineFuncsIn(files []*sourceFile) map[string]bool {
	names := map[string]bool{}
	for _, f := range files {
		for n := range ast.Preorder(f.tree) {
			if name := unqualifiedName(goroutineFuncAt(n)); name != "" {
				names[name] = true
			}
		}
	}
	return names
}

// goroutineBodiesAt returns the bodies of the functions that n declares, and that run as goroutines.
func (in instrumenter) goroutineBodiesAt(n ast.Node) (bodies []*ast.BlockStmt) {
	addLiteral := func(x ast.Expr) {
		if literal, ok := ast.Unparen(x).(*ast.FuncLit); ok {
			bodies = append(bodies, literal.Body)
		}
	}
	addLiteral(goroutineFuncAt(n))

	switch n := n.(type) {
	case *ast.FuncDecl:
		if in.goroutineFuncs[n.Name.Name] && n.Body != nil {
			bodies = append(bodies, n.Body)
		}
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			if in.goroutineFuncs[unqualifiedName(n.Lhs[i])] {
				addLiteral(value)
			}
		}
	}
	return bodies
}

// describeFunction names a function that n declares. One that has a name may be called without go, too.
func describeFunction(n ast.Node) string {
	if f, ok := n.(*ast.FuncDecl); ok {
		return f.Name.Name
	}
	return "a goroutine"
}

// addLastCase makes the choice of a select depend on the seed alone: see guest/random.go.txt.
func (e edits) addLastCase(s *ast.SelectStmt) {
	if len(s.Body.List) > 1 {
		e.insertions[s.Body.Rbrace] += fmt.Sprintf("; case <-%s.LastCase(): for {}", guestPackage)
	}
}

// wrapCall turns f(x) into guest.Wrapper(f)(x), if the guest has something to do before f.
func (e edits) wrapCall(call *ast.CallExpr) {
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return
	}
	var wrapper string
	switch {
	case f.Sel.Name == "Sync" && len(call.Args) == 0: // see syncs.go
		wrapper = "Sync"
	case e.file.packageOf(f) == "os" && slices.Contains([]string{"CreateTemp", "MkdirTemp"}, f.Sel.Name):
		wrapper = "Shuffled"
	default:
		return
	}
	e.insertions[f.Pos()] += guestPackage + "." + wrapper + "("
	e.insertions[f.End()] += ")"
}

// replaceFlock comments out syscall.Flock and its flags, which WebAssembly lacks. The guest's Flock takes the place of
// the function, and another constant of the package that of each flag, so that the import is still used.
func (e edits) replaceFlock(name *ast.SelectorExpr) {
	switch {
	case e.file.packageOf(name) != "syscall":
		return
	case name.Sel.Name == "Flock":
		e.insertions[name.Pos()] += guestPackage + ".Flock/*"
	case strings.HasPrefix(name.Sel.Name, "LOCK_"):
		e.insertions[name.Sel.Pos()] += "O_RDONLY/*"
	default:
		return
	}
	e.insertions[name.End()] += "*/"
}
