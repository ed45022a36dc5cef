// Package determinism finds code whose behaviour depends on more than its inputs, such as a clock.
//
// A replay and a simulation run a node again, and it must do the same every time. The search asks
// the type checker, because you cannot tell from "for k := range x" whether x is a map.
package determinism

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Package is a package that runs within the turns of a node.
type Package = struct {
	Dir string   // path from the root, with slashes
	Not []string // files that are exempt: they drive nodes or serve other steps
	May []string // imports that only this package may have, each with its reason
	But []string // functions that are exempt, each with its reason
}

// Breach is a place that breaks a rule.
type Breach struct{ Place, What, Instead string }

func (b Breach) String() string { return b.Place + ": " + b.What + "; " + b.Instead }

// Varies reports whether the code gets other values in each run. A print, for example, does not.
func (b Breach) Varies() bool {
	return slices.Contains([]string{useEnvNow, useEnvRand, useSorted}, b.Instead)
}

// Find returns the breaches in the wanted ones of the nodes' packages, in the module at root.
func Find[P ~Package](root string, all []P, isWanted func(dir string) bool) (found []Breach, err error) {
	var nodes, packages []Package
	for _, p := range all {
		nodes = append(nodes, Package(p))
		if isWanted(Package(p).Dir) {
			packages = append(packages, Package(p))
		}
	}
	if len(packages) == 0 {
		return nil, nil
	}
	listed, err := list(root, packages)
	if err != nil {
		return nil, err
	}
	for _, p := range packages {
		s, bad := newScan(p, nodes, listed)
		if bad != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.Dir, bad))
			continue
		}
		found = append(found, s.run()...)
	}
	return found, err
}

// listing is what the go command says about a package.
type listing struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// list asks the go command to compile the packages and everything they import. With -e, a package
// that does not compile is left for the type checker to complain about.
func list(root string, packages []Package) (map[string]listing, error) {
	args := []string{"list", "-e", "-export", "-deps", "-json=ImportPath,Dir,Export,GoFiles"}
	for _, p := range packages {
		args = append(args, "./"+p.Dir)
	}
	cmd := exec.Command("go", args...)
	cmd.Dir = root
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("go list: %w: %s", err, exit.Stderr)
	}
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	listed := map[string]listing{}
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var l listing
		if err := d.Decode(&l); errors.Is(err, io.EOF) {
			return listed, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		listed[l.ImportPath] = l
	}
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

func newScan(p Package, nodes []Package, listed map[string]listing) (*scan, error) {
	s := &scan{Package: p, nodes: nodes, fset: token.NewFileSet()}
	var all []*ast.File
	var name string
	for _, l := range listed {
		if !strings.HasSuffix(l.ImportPath, "/"+p.Dir) {
			continue
		}
		name = l.ImportPath
		for _, base := range l.GoFiles {
			f, err := parser.ParseFile(s.fset, filepath.Join(l.Dir, base), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			all = append(all, f)
			if !slices.Contains(p.Not, base) {
				s.files = append(s.files, f)
			}
		}
	}
	if all == nil {
		return nil, errors.New("there is no such package")
	}
	s.info = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	c := types.Config{Importer: importer.ForCompiler(s.fset, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(listed[path].Export)
	})}
	var err error
	s.pkg, err = c.Check(name, s.fset, all, s.info)
	return s, err
}

// breach records a breach: what was found and what to do instead.
func (s *scan) breach(at token.Pos, what, instead string) {
	p := s.fset.Position(at)
	b := Breach{fmt.Sprintf("%s/%s:%d", s.Dir, path.Base(filepath.ToSlash(p.Filename)), p.Line), what, instead}
	if !slices.Contains(s.found, b) {
		s.found = append(s.found, b)
	}
}
