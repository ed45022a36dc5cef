package main

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/util/gocmd"
)

// A changeSet is the files that a contributor has changed.
type changeSet struct {
	root     string
	baseline change.Baseline
	files    []string             // paths from the root
	packages map[string]goPackage // by folder
}

// goPackage is a package of our module. Its imports are folders, from the root.
type goPackage struct{ imports, testImports, embedded []string }

// packageRow makes go list print a package's path, its imports, those of its tests, and the files that it embeds.
const packageRow = `{{.ImportPath}}|{{join .Imports " "}}|{{join .TestImports " "}} {{join .XTestImports " "}}|{{join .EmbedFiles " "}}`

// listPackages asks Go for the imports of all our packages at once, because each question takes a while.
func (ch *changeSet) listPackages(ctx context.Context) error {
	rows, err := gocmd.In(ch.root).Run(ctx, "list", "-e", "-f", packageRow, "./...")
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	ch.packages = map[string]goPackage{}
	for row := range strings.Lines(rows) {
		module, _, _ := strings.Cut(row, "/")
		if columns := strings.Split(strings.ReplaceAll(row, module+"/", ""), "|"); len(columns) == 4 {
			ch.packages[columns[0]] = goPackage{strings.Fields(columns[1]), strings.Fields(columns[2]), strings.Fields(columns[3])}
		}
	}
	return nil
}

// imports returns patterns for the files that some packages are built from, as far as they are ours.
func (ch *changeSet) imports(dirs ...string) (patterns []string) {
	seen := map[string]bool{}
	for queue := slices.Clone(dirs); len(queue) > 0; queue = queue[1:] {
		dir := queue[0]
		pkg, isOurs := ch.packages[dir]
		if seen[dir] || !isOurs {
			continue
		}
		seen[dir] = true
		queue = append(queue, pkg.imports...)
		patterns = append(patterns, dir+"/*.go")
		for _, file := range pkg.embedded {
			if path.Ext(file) != ".diff" { // a bug of the zoo matters only to the story or the command that names it
				patterns = append(patterns, path.Join(dir, file))
			}
		}
	}
	return patterns
}

// touches reports whether a pattern matches a changed file, or a folder above one. A page counts only if
// it is named in full, and *.go does not match a test.
func (ch *changeSet) touches(patterns []string) bool {
	return slices.ContainsFunc(ch.files, func(file string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, file) })
	})
}

func matches(pattern, file string) bool {
	if path.Ext(file) == ".md" {
		return pattern == file
	}
	if strings.HasSuffix(pattern, "*.go") && strings.HasSuffix(file, "_test.go") {
		return false
	}
	for ; file != "."; file = path.Dir(file) {
		if ok, _ := path.Match(pattern, file); ok { // a malformed pattern is a word of some command, and no path
			return true
		}
	}
	return false
}
