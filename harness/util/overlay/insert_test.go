package overlay_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/overlay"
)

func TestAVariableSwitchesBetweenTheBodiesOfAFunction(t *testing.T) {
	const text = `package main

func double(n int) (twice int) { return 2 * n }
func show(n int) { print(n, " ") }

var bug string

func main() {
	for _, bug = range []string{"", "off-by-one", "named-result", "silent"} { show(double(2)) }
}
`
	file, err := parser.ParseFile(token.NewFileSet(), "main.go", text, 0)
	require.NoError(t, err)
	twins := overlay.Insertions{}
	add := func(function int, bug, body string) {
		at, twin := overlay.Switch(text, file.Decls[function].(*ast.FuncDecl), "bug", bug, body)
		twins.Add("main.go", at, twin+"\n")
	}
	add(0, "off-by-one", "{ return 2*n + 1 }")
	add(0, "named-result", "{ twice, more := n, 4; twice += more; return }")
	add(1, "silent", "{}")

	program := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(program, []byte(twins.Apply("main.go", text)), 0o644))
	output, err := exec.Command("go", "run", program).CombinedOutput()
	require.NoError(t, err, "%s", output)
	assert.Equal(t, "4 5 6 ", string(output))
}
