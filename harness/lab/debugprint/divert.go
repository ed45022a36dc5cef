package debugprint

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
)

// sinkName is the name under which a rewritten file imports package sink.
const sinkName = "divertedPrints"

// standIns says what takes the place of each way to print, in package sink.
var standIns = map[string]string{
	"print": "Print", "println": "Println",
	"fmt.Print": "Print", "fmt.Println": "Println", "fmt.Printf": "Printf",
	"os.Stdout": "Stream()", "os.Stderr": "Stream()",
	"log.Print": "Log().Print", "log.Println": "Log().Println", "log.Printf": "Log().Printf",
	"slog.Info": "Slog().Info", "slog.Warn": "Slog().Warn", "slog.Error": "Slog().Error",
}

// isOwnOutput reports whether a program speaks to its user in this way, in that file of that package.
func isOwnOutput(way, pkg, file string) bool {
	switch {
	case strings.HasPrefix(way, "os."):
		return slices.Contains([]string{"main", "command", "program", "shell"}, pkg)
	case strings.HasPrefix(way, "fmt."):
		return pkg == "main" || slices.Contains([]string{"shell/terminal.go", "program/program.go"}, pkg+"/"+path.Base(file))
	}
	return false
}

// mayPrint saves the time to parse most files.
func mayPrint(text []byte) bool {
	for way := range standIns {
		if bytes.Contains(text, []byte(way)) {
			return true
		}
	}
	return false
}

// rewrite returns a file's text with its prints diverted, and their lines. Every line keeps its number.
func rewrite(name string, text []byte) (changed []byte, lines []int) {
	if !mayPrint(text) {
		return text, nil
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, text, 0)
	if err != nil {
		return text, nil // the compiler will say what is wrong
	}

	done := file.Name.End() - file.FileStart
	changed = fmt.Appendf(nil, "%s; import %s %q /*line %s:%d*/", text[:done], sinkName, "zeyrho/"+sinkDir, name, positions.Position(file.Name.End()).Line)
	stillUsed := "\n" // an import must not lose its last use
	ast.Inspect(file, func(n ast.Node) bool {
		way, at := wayOf(file, n)
		if standIns[way] == "" || isOwnOutput(way, file.Name.Name, name) {
			return true
		}
		changed = fmt.Appendf(changed, "%s%s.%s", text[done:at.Pos()-file.FileStart], sinkName, standIns[way])
		done = at.End() - file.FileStart
		lines = append(lines, positions.Position(at.Pos()).Line)
		if strings.Contains(way, ".") {
			stillUsed += "var _ = " + way + "\n"
		}
		return true
	})
	return slices.Concat(changed, text[done:], []byte(stillUsed)), lines
}

// wayOf returns the name of what n calls or takes from an imported package, unless the file itself declares that name.
func wayOf(file *ast.File, n ast.Node) (way string, at ast.Node) {
	switch n := n.(type) {
	case *ast.CallExpr:
		if name, ok := n.Fun.(*ast.Ident); ok && name.Obj == nil {
			return name.Name, name
		}
	case *ast.SelectorExpr:
		if name, ok := n.X.(*ast.Ident); ok && name.Obj == nil && imports(file, name.Name) {
			return name.Name + "." + n.Sel.Name, n
		}
	}
	return "", nil
}

func imports(file *ast.File, pkg string) bool {
	return slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return path.Base(strings.Trim(i.Path.Value, `"`)) == pkg })
}
