// Package typecheck prepares the sources of a package for the type checker. Its imports are read in
// their compiled form, which is much quicker than checking them too.
package typecheck

import (
	"cmp"
	"context"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/util/gocmd"
)

// Imports compiles some packages of the module at root, and returns an importer for all that they import.
// args are for go list.
func Imports(ctx context.Context, root string, set *token.FileSet, args ...string) (types.Importer, error) {
	out, err := gocmd.In(root).Run(ctx, append([]string{"list", "-export", "-deps", "-f={{.ImportPath}} {{.Export}}"}, args...)...)
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}

	files := map[string]string{}
	for line := range strings.Lines(out) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(files[path]) }
	return importer.ForCompiler(set, "gc", open), nil
}

// Parse returns the files of the package in dir, without its tests. A file that parsed has, by its path, is not read.
// It reports the first mistake. One in a package clause or an import costs all files, and any other only its own.
func Parse(set *token.FileSet, dir string, parsed map[string]*ast.File) (files []*ast.File, err error) {
	pkg, err := build.ImportDir(dir, 0)
	if err != nil {
		return nil, err
	}
	for _, name := range pkg.GoFiles {
		path := filepath.Join(dir, name)
		file := parsed[path]
		if file == nil {
			var mistake error
			if file, mistake = parser.ParseFile(set, path, nil, parser.SkipObjectResolution); mistake != nil {
				err = cmp.Or(err, mistake)
				continue
			}
		}
		files = append(files, file)
	}
	return files, err
}
