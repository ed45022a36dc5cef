package mutant

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"

	"zeyrho/harness/util/plain"
)

// mutation is a file with one edit in it.
type mutation struct {
	name string // Mutant.Name, without the file
	text string // the whole file

	firstLine, lastLine int // the lines that were edited, counted from 1
}

// Edit replaces a node. Its code still mentions all that the node did, because Go refuses a variable
// or an import that is not used.
type Edit struct {
	Node        ast.Node
	Description string // the effect, as a person would write it
	Code        string
}

// editor finds the edits in one file.
type editor struct {
	file *token.File
	text string
}

// Slips returns the text of a file after each mutation, by the mutation's name. Some do not compile.
// more returns edits of further kinds, which the stage's mutants do not have.
func Slips(fset *token.FileSet, file *ast.File, text string, more func(ast.Node) []Edit) map[string]string {
	all := map[string]string{}
	for _, m := range mutationsIn(fset, file, text, more) {
		all[m.name] = m.text
	}
	return all
}

func noMore(ast.Node) []Edit { return nil }

// mutationsIn returns every mutation in the functions of a file. Some do not compile.
func mutationsIn(fset *token.FileSet, file *ast.File, text string, more func(ast.Node) []Edit) (all []mutation) {
	ed := editor{fset.File(file.Pos()), text}
	seen := map[string]int{}
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		for node := range ast.Preorder(function) {
			for _, e := range append(ed.editsAt(node), more(node)...) {
				name := plain.OneLine(fmt.Sprintf("%s: %s -> %s", function.Name, ed.textOf(e.Node), e.Description))
				if seen[name]++; seen[name] > 1 {
					name += fmt.Sprintf(" (%d)", seen[name])
				}
				all = append(all, mutation{name, ed.apply(e), ed.file.Line(e.Node.Pos()), ed.file.Line(e.Node.End())})
			}
		}
	}
	return all
}

// textOf returns the text of a node.
func (ed editor) textOf(n ast.Node) string {
	return ed.text[ed.file.Offset(n.Pos()):ed.file.Offset(n.End())]
}

// apply returns the file's text after an edit.
func (ed editor) apply(e Edit) string {
	return ed.text[:ed.file.Offset(e.Node.Pos())] + e.Code + ed.text[ed.file.Offset(e.Node.End()):]
}

// editsAt returns the edits of a node, or of its conditions and operands.
func (ed editor) editsAt(node ast.Node) []Edit {
	switch n := node.(type) {
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt, *ast.BranchStmt:
		return ed.omit(n)
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			return ed.omit(n)
		}
	case *ast.IfStmt:
		return []Edit{ed.forceFalse(n.Cond), ed.forceTrue(n.Cond)}
	case *ast.CaseClause:
		if len(n.List) == 1 { // compiles only if the case is a condition
			return []Edit{ed.forceFalse(n.List[0]), ed.forceTrue(n.List[0])}
		}
	case *ast.KeyValueExpr, *ast.ReturnStmt:
		return ed.negate(n)
	case *ast.CallExpr:
		return ed.dropMinMax(n)
	case *ast.BinaryExpr:
		return ed.weaken(n)
	}
	return nil
}

var (
	opposite      = map[string]string{"true": "false", "false": "true"}
	oppositeBound = map[string]string{"min": "max", "max": "min"}
	offByOne      = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR}
)

// omit leaves a statement out, unless it uses the lock: half of a Lock and its Unlock ends or stops
// the program at once, and measures nothing.
func (ed editor) omit(statement ast.Node) []Edit {
	if strings.Contains(ed.textOf(statement), ".mu.") {
		return nil
	}
	return []Edit{{statement, "nothing", "if false { " + ed.textOf(statement) + " }"}}
}

func (ed editor) forceFalse(condition ast.Expr) Edit {
	return Edit{condition, "false", "(false && (" + ed.textOf(condition) + "))"}
}

func (ed editor) forceTrue(condition ast.Expr) Edit {
	return Edit{condition, "true", "(true || (" + ed.textOf(condition) + "))"}
}

// negate turns round the true or false that ends a field or a return statement.
func (ed editor) negate(n ast.Node) []Edit {
	for value, other := range opposite {
		if before, ok := strings.CutSuffix(ed.textOf(n), " "+value); ok {
			return []Edit{{n, other, before + " " + other}}
		}
	}
	return nil
}

// dropMinMax replaces a call of min or max with each of its arguments: min(a, max(a, b)) is a.
func (ed editor) dropMinMax(call *ast.CallExpr) (all []Edit) {
	name := ed.textOf(call.Fun)
	if oppositeBound[name] == "" {
		return nil
	}
	arguments := strings.TrimPrefix(ed.textOf(call), name)
	for _, kept := range call.Args {
		all = append(all, Edit{call, ed.textOf(kept), fmt.Sprintf("%s(%s, %s%s)", name, ed.textOf(kept), oppositeBound[name], arguments)})
	}
	return all
}

// weaken forgets one half of a condition, or makes a comparison or a sum wrong by one.
func (ed editor) weaken(n *ast.BinaryExpr) []Edit {
	x, y := ed.textOf(n.X), ed.textOf(n.Y)
	switch {
	case n.Op == token.LAND:
		return []Edit{ed.forceTrue(n.X), ed.forceTrue(n.Y)}
	case n.Op == token.LOR:
		return []Edit{ed.forceFalse(n.X), ed.forceFalse(n.Y)}
	case offByOne[n.Op] != token.ILLEGAL:
		comparison := fmt.Sprintf("%s %s %s", x, offByOne[n.Op], y)
		return []Edit{{n, comparison, comparison}}
	case y == "1" && (n.Op == token.ADD || n.Op == token.SUB):
		return []Edit{{n, x, x}}
	}
	return nil
}
