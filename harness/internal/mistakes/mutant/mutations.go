package mutant

import (
	"fmt"
	"go/ast"
	"go/token"
	"strings"
)

// mutation is a file with one edit in it.
type mutation struct {
	name string // Mutant.Name, without the file
	text string // the whole file

	firstLine, lastLine int // the lines that were edited, counted from 1
}

// edit replaces a node. Its code still mentions all that the node did, because Go refuses a variable
// or an import that is not used.
type edit struct {
	node        ast.Node
	description string // the effect, as a person would write it
	code        string
}

// editor finds the edits in one file.
type editor struct {
	file *token.File
	text string
}

// mutationsIn returns every mutation in the functions of a file. Some do not compile.
func mutationsIn(fset *token.FileSet, file *ast.File, text string) (all []mutation) {
	ed := editor{fset.File(file.Pos()), text}
	seen := map[string]int{}
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		for node := range ast.Preorder(function) {
			for _, e := range ed.editsAt(node) {
				name := oneLine(fmt.Sprintf("%s: %s -> %s", function.Name, ed.textOf(e.node), e.description))
				if seen[name]++; seen[name] > 1 {
					name += fmt.Sprintf(" (%d)", seen[name])
				}
				all = append(all, mutation{name, ed.apply(e), ed.file.Line(e.node.Pos()), ed.file.Line(e.node.End())})
			}
		}
	}
	return all
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// textOf returns the text of a node.
func (ed editor) textOf(n ast.Node) string {
	return ed.text[ed.file.Offset(n.Pos()):ed.file.Offset(n.End())]
}

// apply returns the file's text after an edit.
func (ed editor) apply(e edit) string {
	return ed.text[:ed.file.Offset(e.node.Pos())] + e.code + ed.text[ed.file.Offset(e.node.End()):]
}

// editsAt returns the edits of a node, or of its conditions and operands.
func (ed editor) editsAt(node ast.Node) []edit {
	switch n := node.(type) {
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt, *ast.BranchStmt:
		return ed.omit(n)
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			return ed.omit(n)
		}
	case *ast.IfStmt:
		return []edit{ed.forceFalse(n.Cond), ed.forceTrue(n.Cond)}
	case *ast.CaseClause:
		if len(n.List) == 1 { // compiles only if the case is a condition
			return []edit{ed.forceFalse(n.List[0]), ed.forceTrue(n.List[0])}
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
func (ed editor) omit(statement ast.Node) []edit {
	if strings.Contains(ed.textOf(statement), ".mu.") {
		return nil
	}
	return []edit{{statement, "nothing", "if false { " + ed.textOf(statement) + " }"}}
}

func (ed editor) forceFalse(condition ast.Expr) edit {
	return edit{condition, "false", "(false && (" + ed.textOf(condition) + "))"}
}

func (ed editor) forceTrue(condition ast.Expr) edit {
	return edit{condition, "true", "(true || (" + ed.textOf(condition) + "))"}
}

// negate turns round the true or false that ends a field or a return statement.
func (ed editor) negate(n ast.Node) []edit {
	for value, other := range opposite {
		if before, ok := strings.CutSuffix(ed.textOf(n), " "+value); ok {
			return []edit{{n, other, before + " " + other}}
		}
	}
	return nil
}

// dropMinMax replaces a call of min or max with each of its arguments: min(a, max(a, b)) is a.
func (ed editor) dropMinMax(call *ast.CallExpr) (all []edit) {
	name := ed.textOf(call.Fun)
	if oppositeBound[name] == "" {
		return nil
	}
	arguments := strings.TrimPrefix(ed.textOf(call), name)
	for _, kept := range call.Args {
		all = append(all, edit{call, ed.textOf(kept), fmt.Sprintf("%s(%s, %s%s)", name, ed.textOf(kept), oppositeBound[name], arguments)})
	}
	return all
}

// weaken forgets one half of a condition, or makes a comparison or a sum wrong by one.
func (ed editor) weaken(n *ast.BinaryExpr) []edit {
	x, y := ed.textOf(n.X), ed.textOf(n.Y)
	switch {
	case n.Op == token.LAND:
		return []edit{ed.forceTrue(n.X), ed.forceTrue(n.Y)}
	case n.Op == token.LOR:
		return []edit{ed.forceFalse(n.X), ed.forceFalse(n.Y)}
	case offByOne[n.Op] != token.ILLEGAL:
		comparison := fmt.Sprintf("%s %s %s", x, offByOne[n.Op], y)
		return []edit{{n, comparison, comparison}}
	case y == "1" && (n.Op == token.ADD || n.Op == token.SUB):
		return []edit{{n, x, x}}
	}
	return nil
}
