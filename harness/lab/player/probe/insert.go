package probe

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"zeyrho/harness/util/overlay"
)

// inserter adds calls of the reporter to source files. An operand is reported by a call around it,
// so it is still evaluated once, and only if the program would evaluate it.
type inserter struct {
	set        *token.FileSet
	info       *types.Info
	files      sources
	insertions overlay.Insertions
	sites      []Site // the last is the one being probed
	function   string // the label of the function being probed
}

func (in *inserter) insert(at token.Pos, code string) {
	p := in.set.Position(at)
	in.insertions.Add(p.Filename, p.Offset, code)
}

// probe makes a site of everything in body that a page may light.
func (in *inserter) probe(body *ast.BlockStmt) {
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			in.statements(n.List)
		case *ast.CaseClause:
			in.statements(n.Body)
		case *ast.CommClause:
			in.statements(n.Body)
		case *ast.IfStmt:
			if next, ok := n.Else.(*ast.IfStmt); ok {
				in.condition(next.Cond)
			}
		case *ast.ForStmt:
			in.condition(n.Cond)
		case *ast.SwitchStmt:
			in.cases(n)
		case *ast.KeyValueExpr:
			in.field(n)
		}
		return true
	})
}

func (in *inserter) begin(at token.Pos) (number int) {
	p := in.set.Position(at)
	source, _, _ := strings.Cut(in.files[p.Filename][p.Offset-p.Column+1:], "\n")
	number = len(in.sites)
	in.sites = append(in.sites, Site{Number: number, File: p.Filename, Line: p.Line, Source: strings.TrimSpace(source), Function: in.function})
	return number
}

func (in *inserter) site() *Site { return &in.sites[len(in.sites)-1] }

func (in *inserter) statements(list []ast.Stmt) {
	for _, s := range list {
		switch s := s.(type) {
		case *ast.CaseClause, *ast.CommClause:
			continue // nothing can stand before these
		case *ast.ForStmt:
			if s.Cond != nil {
				continue // its condition is the site
			}
		}
		in.insert(s.Pos(), fmt.Sprintf("reporter.Line(%d); ", in.begin(s.Pos())))
		in.statement(s)
	}
}

func (in *inserter) statement(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.AssignStmt:
		in.spellIfWorth(s.Rhs...)
		in.assigned(s, s.Lhs...)
	case *ast.IncDecStmt:
		in.assigned(s, s.X)
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); ok {
			in.spellCall(call)
		}
	case *ast.IfStmt:
		in.outcome(withoutNot(s.Cond))
		in.decides(s.Cond)
	case *ast.SwitchStmt:
		in.site().IsTest = true
		in.outcome(s.Tag)
	case *ast.TypeSwitchStmt, *ast.RangeStmt:
		in.site().IsTest = true
	case *ast.ReturnStmt:
		in.returned(s.Results)
	}
}

func (in *inserter) returned(results []ast.Expr) {
	for _, e := range results {
		in.outcome(e)
	}
	if len(results) != 1 {
		return
	}
	if call, ok := results[0].(*ast.CallExpr); ok {
		in.spellCall(call)
	} else {
		in.spellIfWorth(results[0])
	}
}

// assigned reports the variables that s has changed, once it has run.
func (in *inserter) assigned(s ast.Stmt, variables ...ast.Expr) {
	for _, v := range variables {
		if name := types.ExprString(v); name != "_" && !strings.ContainsAny(name, "(…") { // a call must not run twice
			slot := in.newSlot(v)
			in.insert(s.End(), fmt.Sprintf("; reporter.Value(%d, %d, %s)", len(in.sites)-1, slot, name))
			in.site().results = append(in.site().results, piece{name, slot})
		}
	}
}

func (in *inserter) cases(s *ast.SwitchStmt) {
	if s.Tag != nil {
		return
	}
	for _, clause := range s.Body.List {
		for _, e := range clause.(*ast.CaseClause).List {
			in.condition(e)
		}
	}
}

func (in *inserter) condition(e ast.Expr) {
	if in.beginAt(withoutNot(e)) {
		in.decides(e)
	}
}

// decides notes that the site is a condition, and spells that.
func (in *inserter) decides(condition ast.Expr) {
	in.site().IsTest = true
	in.site().takenIf = fmt.Sprint(withoutNot(condition) == condition)
	in.spellIfWorth(withoutNot(condition))
}

// withoutNot returns x for !x. Readers take "!Has(2) → true" to mean that it has.
func withoutNot(e ast.Expr) ast.Expr {
	if not, ok := e.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		return not.X
	}
	return e
}

func (in *inserter) field(f *ast.KeyValueExpr) {
	if _, isLiteral := f.Value.(*ast.CompositeLit); !isLiteral { // it may lack its type
		in.beginAt(f.Value)
	}
}

// beginAt begins a site that is an expression, whose value is its result. It reports whether e can be one.
func (in *inserter) beginAt(e ast.Expr) bool {
	if !in.isVariable(e) {
		return false
	}
	number := in.begin(e.Pos())
	in.site().results = []piece{{slot: in.wrap(e, fmt.Sprintf("reporter.Line(%d)", number))}}
	return true
}

// outcome adds e to the site's results.
func (in *inserter) outcome(e ast.Expr) {
	if in.info.Types[e].Value != nil {
		in.site().results = append(in.site().results, piece{source: types.ExprString(e)})
	}
	if !in.isVariable(e) {
		return
	}
	name := ""
	if _, isName := e.(*ast.Ident); isName {
		name = types.ExprString(e)
	}
	in.site().results = append(in.site().results, piece{name, in.report(e)})
}

// newSlot makes room for the value of e.
func (in *inserter) newSlot(e ast.Expr) int {
	site := in.site()
	site.slots = append(site.slots, constantsOf(in.info.TypeOf(e)))
	return len(site.slots)
}

func (in *inserter) report(e ast.Expr) (slot int) { return in.wrap(e, fmt.Sprint(len(in.sites)-1)) }

// wrap puts a call of reporter.Value around e. site is the code of its first argument.
func (in *inserter) wrap(e ast.Expr, site string) (slot int) {
	slot = in.newSlot(e)
	in.insert(e.Pos(), fmt.Sprintf("reporter.Value(%s, %d, ", site, slot))
	in.insert(e.End(), ")")
	return slot
}

// isVariable reports whether e has one value, which is not known before it runs. A call around any other
// expression could change its type.
func (in *inserter) isVariable(e ast.Expr) bool {
	t := in.info.Types[e]
	if !t.IsValue() || t.IsNil() || t.Value != nil {
		return false
	}
	switch t.Type.(type) {
	case *types.Tuple, *types.Signature:
		return false
	}
	return true
}

// isWorthSpelling reports whether the parts of e say more than its value does.
func (in *inserter) isWorthSpelling(e ast.Expr) bool {
	if !in.isVariable(e) {
		return false
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		return in.isWorthSpelling(e.X)
	case *ast.UnaryExpr:
		return e.Op == token.NOT
	case *ast.BinaryExpr:
		return !in.info.Types[e.Y].IsNil()
	case *ast.CallExpr:
		return len(e.Args) > 0 && types.Identical(in.info.TypeOf(e), types.Typ[types.Bool])
	}
	return false
}

// spellIfWorth spells a lone expression whose parts are of interest.
func (in *inserter) spellIfWorth(all ...ast.Expr) {
	if len(all) == 1 && in.isWorthSpelling(all[0]) {
		in.spell(all[0])
	}
}

func (in *inserter) write(source string) {
	in.site().expression = append(in.site().expression, piece{source: source})
}

// spell adds e to the site's expression, with a slot for each of its operands.
func (in *inserter) spell(e ast.Expr) {
	if !in.isWorthSpelling(e) {
		in.operand(e)
		return
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		in.write("(")
		in.spell(e.X)
		in.write(")")
	case *ast.UnaryExpr:
		in.write("!")
		in.spell(e.X)
	case *ast.CallExpr:
		in.spellCall(e)
	case *ast.BinaryExpr:
		in.spell(e.X)
		in.write(" " + e.Op.String() + " ")
		in.spell(e.Y)
	}
}

func (in *inserter) spellCall(call *ast.CallExpr) {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && in.isPrintableReceiver(method) {
		in.write("(")
		in.operand(method.X)
		in.write(")." + method.Sel.Name + "(")
	} else {
		in.write(types.ExprString(call.Fun) + "(")
	}
	for i, arg := range call.Args {
		if i > 0 {
			in.write(", ")
		}
		in.operand(arg)
	}
	in.write(")")
}

// isPrintableReceiver reports whether a method is called on a plain value that has a name for itself, as in a.Before(b).
func (in *inserter) isPrintableReceiver(method *ast.SelectorExpr) bool {
	if !in.isVariable(method.X) {
		return false
	}
	t := in.info.TypeOf(method.X)
	switch t.Underlying().(type) {
	case *types.Struct, *types.Basic:
		return hasMethod(t, "String") && hasMethod(t, method.Sel.Name)
	}
	return false
}

func (in *inserter) operand(e ast.Expr) {
	p := piece{source: types.ExprString(e)}
	if in.isVariable(e) {
		p.slot = in.report(e)
	}
	in.site().expression = append(in.site().expression, p)
}
