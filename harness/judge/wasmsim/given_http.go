package wasmsim

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"slices"
)

// givenFile is the file that readers are given. The simulator replaces the functions that speak HTTP.
const givenFile = "http.go"

// replacedFuncs lists those functions, with the checksum of every version that readers were ever given.
var replacedFuncs = map[string][]string{
	"serve":        {"9f043b44", "0a672556"},
	"parse":        {"4393d7f3", "64f9fdd8", "433fd7b2", "4978bace"},
	"parseTxn":     {"986d566a", "a796d7ad", "3e6f0da3"},
	"parseQuery":   {"03ccfae3"},
	"parseHeaders": {"555db4dc", "7c113cac"},
	"parseFields":  {"9ff96c22"},
	"respond":      {"45183254", "e5a1a798"},
	"handle":       {"b43ec956"},
	"rpc":          {"06a0098d"},
	"must":         {"66f5bcc2"},
}

// replacedFuncsIn returns the functions of the given file that the guest does without, or has its own of.
func replacedFuncsIn(given *sourceFile) (all []*ast.FuncDecl) {
	for _, d := range given.tree.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && replacedFuncs[f.Name.Name] != nil {
			all = append(all, f)
		}
	}
	return all
}

// editedFuncsIn returns the names of the replaced functions that the reader has changed.
func editedFuncsIn(given *sourceFile) (names []string) {
	for _, f := range replacedFuncsIn(given) {
		if !slices.Contains(replacedFuncs[f.Name.Name], checksum(given.textOf(f))) {
			names = append(names, f.Name.Name)
		}
	}
	return names
}

// checksum sums up code, without its comments and its layout.
func checksum(code []byte) string {
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, 0)
	sum := sha256.New()
	for {
		switch _, kind, text := tokens.Scan(); kind {
		case token.EOF:
			return fmt.Sprintf("%.4x", sum.Sum(nil))
		case token.SEMICOLON, token.COMMA: // a line break adds or removes them
		default:
			fmt.Fprintln(sum, kind, text)
		}
	}
}

// dropReplaced blanks out the replaced functions, and the imports that only they needed. Every line keeps
// its number.
func (f *sourceFile) dropReplaced() error {
	before := f.usedPackages()
	for _, function := range replacedFuncsIn(f) {
		overwriteWithSpaces(f.textOf(function))
	}
	if err := f.parse(f.text); err != nil {
		return err
	}

	after := f.usedPackages()
	for _, d := range f.tree.Decls {
		imports, ok := d.(*ast.GenDecl)
		if !ok || imports.Tok != token.IMPORT {
			continue
		}
		for _, spec := range imports.Specs {
			switch name := importPath(spec.(*ast.ImportSpec)); {
			case after[name] || !before[name]:
			case imports.Lparen.IsValid():
				overwriteWithSpaces(f.textOf(spec))
			default:
				overwriteWithSpaces(f.textOf(imports))
			}
		}
	}
	return f.parse(f.text)
}

// usedPackages returns the paths of the packages from which f takes a name.
func (f *sourceFile) usedPackages() map[string]bool {
	used := map[string]bool{}
	for n := range ast.Preorder(f.tree) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			used[f.packageOf(selector)] = true
		}
	}
	return used
}

func overwriteWithSpaces(text []byte) {
	for i := range text {
		if text[i] != '\n' {
			text[i] = ' '
		}
	}
}
