package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/mistakes/mutant"
)

// Compiling a store takes as long as several seeds. So stores that differ only inside functions are compiled
// as one program, in which a variable of the environment chooses among the bodies of those functions.

// switchFile reads the number of the variant. If none is given, it is 0, which stands for the original.
const switchFile = `package main

import (
	"os"
	"strconv"
)

var chosenVariant, _ = strconv.Atoi(os.Getenv("VARIANT"))
`

// variant returns the store that runs the variant with that index. s must hold what combine has returned.
func (s store) variant(i int) store { return store{s.dir, []string{fmt.Sprint("VARIANT=", i+1)}} }

// combine returns one program that holds original and its variants. A variant may change the bodies of
// functions, and add files that do nothing until they are called.
func combine(t testing.TB, original mutant.Source, variants []mutant.Source) mutant.Source {
	combined := mutant.Source{"variants.go": switchFile}
	for _, v := range variants {
		maps.Copy(combined, v)
	}
	for file, text := range original {
		if filepath.Ext(file) != ".go" {
			continue
		}
		around, bodies := splitAtBodies(t, text)
		branches := make([]string, len(bodies))
		for number, v := range variants {
			if v[file] == text {
				continue
			}
			itsAround, itsBodies := splitAtBodies(t, v[file])
			require.Equal(t, around, itsAround, "a variant changes %s outside its functions", file)
			for i, body := range itsBodies {
				if body != bodies[i] {
					branches[i] += fmt.Sprintf("if chosenVariant == %d %s else ", number+1, body)
				}
			}
		}

		combined[file] = around[0]
		for i, body := range bodies {
			if branches[i] != "" {
				body = "{\n" + branches[i] + body + "\n}"
			}
			combined[file] += body + around[i+1]
		}
	}
	return combined
}

// splitAtBodies returns the bodies of a file's functions, and the texts before, between and after them.
func splitAtBodies(t testing.TB, text string) (around, bodies []string) {
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	require.NoError(t, err)
	done := 0
	for _, d := range tree.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			begin, end := files.Position(f.Body.Pos()).Offset, files.Position(f.Body.End()).Offset
			around, bodies, done = append(around, text[done:begin]), append(bodies, text[begin:end]), end
		}
	}
	return append(around, text[done:]), bodies
}

func readSource(t testing.TB, s store) mutant.Source {
	files, err := os.ReadDir(s.dir)
	require.NoError(t, err)
	source := mutant.Source{}
	for _, file := range files {
		if file.IsDir() { // an answer in another language
			continue
		}
		text, err := os.ReadFile(filepath.Join(s.dir, file.Name()))
		require.NoError(t, err)
		source[file.Name()] = string(text)
	}
	return source
}

func writeSource(t testing.TB, source mutant.Source) store {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, source.Write(dir))
	return store{dir: dir}
}

// variants are changed copies of a stage or a part that share one program.
type variants struct {
	folder string            // in solutions/from-scratch
	edits  map[string][]edit // keyed by the name of the variant

	compile  sync.Once
	combined mutant.Source
}

func newVariants(stage int, edits map[string][]edit) *variants {
	return &variants{folder: fmt.Sprintf("%02d", stage), edits: edits}
}

// store returns the variant with that name.
func (v *variants) store(t testing.TB, name string) store {
	names := slices.Sorted(maps.Keys(v.edits))
	require.Contains(t, names, name)
	v.compile.Do(func() {
		var sources []mutant.Source
		for _, name := range names {
			sources = append(sources, readSource(t, copySolution(t, v.folder, v.edits[name]...)))
		}
		v.combined = combine(t, readSource(t, copySolution(t, v.folder)), sources)
		writeSource(t, v.combined).compile(t)
	})
	return writeSource(t, v.combined).variant(slices.Index(names, name))
}
