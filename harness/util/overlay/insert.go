package overlay

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
)

// Insertions holds code to put into files, by their paths and by the offsets in them.
type Insertions map[string]map[int]string

// Add notes code to insert. It follows whatever that place has already.
func (all Insertions) Add(file string, offset int, code string) {
	if all[file] == nil {
		all[file] = map[int]string{}
	}
	all[file][offset] += code
}

// Apply returns the text of a file with its insertions.
func (all Insertions) Apply(file, text string) string {
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(all[file]))) {
		text = text[:at] + all[file][at] + text[at:]
	}
	return text
}

// Switch returns a statement that runs body in place of f's own if a variable has the given value, and the offset
// at which to insert it. That is how one program holds many bugs, and has one of them at run time:
//
//	if variable == "value" { return func() (n int, err error) { …body… }() }
//
// A function literal declares the results again, so := and a bare return mean in body what they would mean in f.
// text is f's file, which must be the first of its token.FileSet. body includes its braces.
func Switch(text string, f *ast.FuncDecl, variable, value, body string) (offset int, statement string) {
	call := "func() " + body + "(); return"
	if r := f.Type.Results; r != nil {
		call = "return func() " + text[r.Pos()-1:r.End()-1] + " " + body + "()" // positions count from 1
	}
	return int(f.Body.Lbrace), fmt.Sprintf("if %s == %q { %s }", variable, value, call)
}
