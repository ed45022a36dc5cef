package mutant

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// program is a parsed Source. It tells whether a change compiles, without starting the compiler.
type program struct {
	fset    *token.FileSet
	files   map[string]*ast.File
	imports types.Importer // remembers the packages that it has read
}

// parse refuses a source that does not compile as it is, because then none of its mutants would.
func parse(s Source) (*program, error) {
	p := &program{fset: token.NewFileSet(), files: map[string]*ast.File{}, imports: importer.Default()}
	for name, text := range s {
		if !isGo(name) {
			continue
		}
		file, err := parser.ParseFile(p.fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.files[name] = file
	}
	if err := p.check(p.files); err != nil {
		return nil, fmt.Errorf("the original does not compile: %w", err)
	}
	return p, nil
}

// compilesWith reports whether the program compiles if one file has another text.
func (p *program) compilesWith(name, text string) bool {
	changed, err := parser.ParseFile(p.fset, name, text, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	files := maps.Clone(p.files)
	files[name] = changed
	return p.check(files) == nil
}

func (p *program) check(files map[string]*ast.File) error {
	config := types.Config{Importer: p.imports}
	_, err := config.Check("main", p.fset, slices.Collect(maps.Values(files)), nil)
	return err
}
