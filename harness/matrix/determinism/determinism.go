// Package determinism finds code whose behaviour depends on more than its inputs, such as a clock.
//
// A replay and a simulation run a node again, and it must do the same every time. The search asks
// the type checker, because you cannot tell from "for k := range x" whether x is a map.
package determinism

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"

	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/typecheck"
)

// Package is a package that runs within the turns of a node.
type Package struct {
	Dir string   // path from the root, with slashes
	Not []string // files that are exempt: they drive nodes or serve other steps
	May []string // imports that only this package may have, each with its reason
	But []string // functions that are exempt, each with its reason
}

// Breach is a place that breaks a rule.
type Breach struct{ Place, What, Instead string }

func (b Breach) String() string { return b.Place + ": " + b.What + "; " + b.Instead }

// Varies reports whether the code may behave differently in each run. A print, for example, does not.
func (b Breach) Varies() bool {
	return slices.Contains([]string{useEnvNow, useEnvRand, useEnvStart, useSorted}, b.Instead)
}

// Find returns the breaches in the wanted ones of the nodes' packages, in the module at root.
func Find(root string, nodes []Package, isWanted func(dir string) bool) (found []Breach, err error) {
	packages := slicesx.Filter(nodes, func(p Package) bool { return isWanted(p.Dir) })
	if len(packages) == 0 {
		return nil, nil
	}
	args := []string{"-e"} // a package that does not compile is left for the type checker to complain about
	for _, p := range packages {
		args = append(args, "./"+p.Dir)
	}
	fset := token.NewFileSet()
	imports, err := typecheck.Imports(context.Background(), root, fset, args...)
	if err != nil {
		return nil, err
	}
	for _, p := range packages {
		s := &scan{Package: p, nodes: nodes, fset: fset}
		if bad := s.load(filepath.Join(root, p.Dir), imports); bad != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.Dir, bad))
			continue
		}
		found = append(found, s.run()...)
	}
	return found, err
}

// scan looks through one package.
type scan struct {
	Package
	nodes []Package
	fset  *token.FileSet
	files []*ast.File // the files that are part of a node
	pkg   *types.Package
	info  *types.Info
	found []Breach
	used  []string // the entries of May and But that were needed
}

// load reads the package in dir, and checks its types.
func (s *scan) load(dir string, imports types.Importer) error {
	if _, err := os.Stat(dir); err != nil {
		return errors.New("there is no such package")
	}
	all, err := typecheck.Parse(s.fset, dir, nil)
	if err != nil {
		return err
	}
	s.files = slicesx.Filter(all, func(f *ast.File) bool { return !slices.Contains(s.Not, s.fileOf(f.Pos())) })
	s.info = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: imports}
	s.pkg, err = config.Check(s.Dir, s.fset, all, s.info)
	return err
}

// fileOf returns the name of the file in which a position lies.
func (s *scan) fileOf(at token.Pos) string { return filepath.Base(s.fset.Position(at).Filename) }

// breach records a breach: what was found and what to do instead.
func (s *scan) breach(at token.Pos, what, instead string) {
	b := Breach{fmt.Sprintf("%s/%s:%d", s.Dir, s.fileOf(at), s.fset.Position(at).Line), what, instead}
	if !slices.Contains(s.found, b) {
		s.found = append(s.found, b)
	}
}
