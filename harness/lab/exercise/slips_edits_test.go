package exercise_test

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"

	"zeyrho/harness/judge/mistakes/mutant"
)

// editor finds the kinds of slip that only the exercises get, on top of those of package mutant.
type editor struct {
	text       string // of the only file in its token.FileSet
	isConstant func(code string) bool
}

func (ed editor) textOf(n ast.Node) string { return ed.text[n.Pos()-1 : n.End()-1] }

// span returns a node that stands for a stretch of the text.
func span(from, to token.Pos) ast.Node { return &ast.BadStmt{From: from, To: to} }

func (ed editor) editsAt(node ast.Node) []mutant.Edit {
	switch n := node.(type) {
	case *ast.ForStmt:
		return []mutant.Edit{ed.guard(n, n.Body, "only the first", "", "if ROUND > 1 { break }")}
	case *ast.RangeStmt:
		return ed.skipElements(n)
	case *ast.CallExpr:
		return ed.searchOneElement(n)
	case *ast.BinaryExpr:
		return ed.checkOneSide(n)
	case *ast.SwitchStmt:
		return ed.omitCases(n)
	case *ast.KeyValueExpr:
		return ed.omitField(n)
	}
	return nil
}

// skipElements returns the slips of a loop that only a test with several elements can notice.
func (ed editor) skipElements(loop *ast.RangeStmt) []mutant.Edit {
	count := "LAST := 0; for range " + ed.textOf(loop.X) + " { LAST++ }; "
	return []mutant.Edit{
		ed.guard(loop, loop.Body, "only the first", "", "if ROUND > 1 { break }"),
		ed.guard(loop, loop.Body, "only the last", count, "if ROUND < LAST { continue }"),
		ed.guard(loop, loop.Body, "all but the first", "", "if ROUND == 1 { continue }"),
		ed.guard(loop, loop.Body, "all but the last", count, "if ROUND == LAST { break }"),
	}
}

// guard puts code before a loop, and a check at the start of each round. ROUND counts the rounds from 1.
func (ed editor) guard(loop ast.Stmt, body *ast.BlockStmt, description, before, check string) mutant.Edit {
	head := span(loop.Pos(), body.Lbrace+1)
	code := before + "ROUND := 0; " + ed.textOf(head) + " ROUND++; " + check + ";"
	return mutant.Edit{Node: head, Description: description, Code: code}
}

// searchOneElement is skipElements for the loop inside slices.Contains and its kin.
func (ed editor) searchOneElement(call *ast.CallExpr) []mutant.Edit {
	name := ed.textOf(call.Fun)
	if !strings.HasPrefix(name, "slices.Contains") && !strings.HasPrefix(name, "slices.Index") {
		return nil
	}
	list := call.Args[0]
	return []mutant.Edit{
		{Node: list, Description: "only the first", Code: fmt.Sprintf("%s[:min(1, len(%[1]s))]", ed.textOf(list))},
		{Node: list, Description: "only the last", Code: fmt.Sprintf("%s[max(0, len(%[1]s)-1):]", ed.textOf(list))},
	}
}

var oneSided = map[token.Token][]string{token.EQL: {"<=", ">="}, token.NEQ: {"<", ">"}}

// checkOneSide turns == and != into a comparison that is right on only one side of the boundary.
// It leaves constants alone, because most of them are names that have no order.
func (ed editor) checkOneSide(n *ast.BinaryExpr) (all []mutant.Edit) {
	x, y := ed.textOf(n.X), ed.textOf(n.Y)
	if oneSided[n.Op] == nil || ed.isConstant(y) {
		return nil
	}
	for _, operator := range oneSided[n.Op] {
		code := fmt.Sprintf("(%s)|0 %s %s", x, operator, y) // compiles only for integers
		all = append(all, mutant.Edit{Node: n, Description: x + " " + operator + " " + y, Code: code})
	}
	return all
}

// omitCases leaves out each case of a switch on a value. Package mutant covers those that are conditions.
func (ed editor) omitCases(n *ast.SwitchStmt) (all []mutant.Edit) {
	if n.Tag == nil {
		return nil
	}
	for _, statement := range n.Body.List {
		if clause := statement.(*ast.CaseClause); clause.List != nil {
			all = append(all, mutant.Edit{Node: clause, Description: "nothing"})
		}
	}
	return all
}

// omitField leaves a field out of a literal.
func (ed editor) omitField(field *ast.KeyValueExpr) []mutant.Edit {
	end := field.End()
	if ed.text[end-1] == ',' {
		end++
	}
	return []mutant.Edit{{Node: span(field.Pos(), end), Description: "nothing"}}
}
