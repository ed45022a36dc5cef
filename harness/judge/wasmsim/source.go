package wasmsim

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/util/gocmd"
)

// This file reads the program that Go would build: go list says which files belong to it.

// storeSource is the source of a reader's program.
type storeSource struct {
	module         module
	files          []*sourceFile // of all its own packages
	givenFile      *sourceFile   // nil if package main has no givenFile
	networkLibrary string        // says which library can use the network; "" if none can
}

type module struct {
	Path, Dir string
	Main      bool
}

// listedPackage is what go list says about a package.
type listedPackage struct {
	ImportPath, Dir  string
	GoFiles, Imports []string
	Module           *module // nil in the standard library
	DepOnly          bool    // false for package main
}

func readStore(ctx context.Context, dir string) (storeSource, error) {
	args := []string{"list", "-e", "-deps", "-json=ImportPath,Dir,GoFiles,Imports,Module,DepOnly"}
	text, err := gocmd.In(dir, wasmEnv...).Run(ctx, append(args, buildFlags...)...)
	if err != nil {
		return storeSource{}, fmt.Errorf("go list: %w", err)
	}

	var s storeSource
	for packages := json.NewDecoder(strings.NewReader(text)); packages.More(); {
		var p listedPackage
		if err := packages.Decode(&p); err != nil {
			return storeSource{}, fmt.Errorf("go list: %w", err)
		}
		switch {
		case p.Module == nil:
		case p.Module.Main:
			if err := s.addPackage(p, dir); err != nil {
				return storeSource{}, err
			}
		case slices.ContainsFunc(p.Imports, func(name string) bool { return networkAPIs[name] != nil }):
			s.networkLibrary = "package " + p.ImportPath + " can use the network"
		}
	}
	return s, nil
}

// addPackage reads one of the store's own packages. Its files are named as they are seen from dir.
func (s *storeSource) addPackage(p listedPackage, dir string) error {
	for _, name := range p.GoFiles {
		f := &sourceFile{path: filepath.Join(p.Dir, name)}
		f.name, _ = filepath.Rel(dir, f.path) // both are absolute
		text, err := os.ReadFile(f.path)
		if err != nil {
			return err
		}
		if err := f.parse(text); err != nil {
			return err
		}
		s.files = append(s.files, f)
		if !p.DepOnly && name == givenFile {
			s.module, s.givenFile = *p.Module, f
		}
	}
	return nil
}

// sourceFile is one of the reader's files.
type sourceFile struct {
	path, name string
	text       []byte
	tree       *ast.File
	positions  *token.File
}

func (f *sourceFile) parse(text []byte) error {
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, f.name, text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	f.text, f.tree, f.positions = text, tree, files.File(tree.Pos())
	return nil
}

// textOf returns the part of f.text that a node takes up. It is not a copy.
func (f *sourceFile) textOf(n ast.Node) []byte {
	return f.text[f.positions.Offset(n.Pos()):f.positions.Offset(n.End())]
}

// fileAndLine returns the file and the line of a position.
func (f *sourceFile) fileAndLine(at token.Pos) string {
	return fmt.Sprintf("%s:%d", filepath.ToSlash(f.name), f.positions.Line(at))
}

// packageOf returns the path of the package from which a selector takes a name, or "" if it does not.
func (f *sourceFile) packageOf(selector *ast.SelectorExpr) string {
	name, ok := selector.X.(*ast.Ident)
	if !ok {
		return ""
	}
	for _, spec := range f.tree.Imports {
		if importName(spec) == name.Name {
			return importPath(spec)
		}
	}
	return ""
}

// importName returns the name by which a file knows a package of the standard library.
func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(strings.TrimSuffix(importPath(spec), "/v2"))
}

func importPath(spec *ast.ImportSpec) string {
	imported, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
	return imported
}

// networkAPIs matches, for each package, the names that lead to a socket or to another process. They
// compile for WebAssembly, but could do nothing in the simulator.
var networkAPIs = map[string]*regexp.Regexp{
	"net":             regexp.MustCompile(`^(Dial|Listen(Config|Packet|[A-Z]+|Unix\w*)?$|Lookup)`),
	"net/http":        regexp.MustCompile(`^(Get|Head|Post|PostForm|(Default)?(Client|Transport)|(ListenAnd)?Serve(TLS)?|Server)$`),
	"net/rpc":         regexp.MustCompile(`^Dial`),
	"net/rpc/jsonrpc": regexp.MustCompile(`^Dial`),
	"crypto/tls":      regexp.MustCompile(`^(Dial|Listen)`),
	"os/exec":         regexp.MustCompile(`^(Command|Cmd)`),
}

// OnlyRPCReason is the reason why a store that uses the network by itself gets no verdict.
const OnlyRPCReason = "Here, nodes can talk only through the given serve, handle and rpc"

// networkUse says where f first uses the network or another process, or returns "".
func (f *sourceFile) networkUse() string {
	for n := range ast.Preorder(f.tree) {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		from := f.packageOf(selector)
		if names := networkAPIs[from]; names != nil && names.MatchString(selector.Sel.Name) {
			return fmt.Sprintf("%s uses %s of package %s", f.fileAndLine(n.Pos()), selector.Sel.Name, from)
		}
	}
	return ""
}
