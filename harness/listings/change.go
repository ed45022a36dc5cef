package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/internal/rig/feature"
	"zeyrho/harness/internal/stories/change"
)

// A changeSet is the files that a contributor has changed. A nil one affects everything.
type changeSet struct {
	root  string
	since string   // the commit that they differ from, in words
	files []string // paths from the root

	// staysInStep assumes that a change to a step does not show in the later steps, which import it.
	staysInStep bool

	packages map[string]goPackage // by folder
}

// findChange compares the working copy with the commit at which it left the remote's main branch. If nothing
// differs, as in a fresh clone, the last commit is the change.
func findChange(ctx context.Context, root string) (*changeSet, error) {
	git, err := change.OpenGit(ctx, root)
	if err != nil {
		return nil, err
	}
	commit, remote := git.Published()
	if commit == "" {
		return nil, errors.New("there is no origin/main to compare with")
	}

	ch := &changeSet{root: root, since: remote}
	ch.files, err = git.ChangedSince(commit, ".")
	if err == nil && len(ch.files) == 0 {
		ch.since = "the commit before the last"
		ch.files, err = git.ChangedSince("HEAD~1", ".")
	}
	if err != nil {
		return nil, err
	}
	return ch, ch.listPackages(ctx)
}

// goPackage is a package of our module. Its imports are folders, from the root.
type goPackage struct{ imports, testImports, embedded []string }

// packageRow makes go list print a package's path, its imports, those of its tests, and the files that it embeds.
const packageRow = `{{.ImportPath}}|{{join .Imports " "}}|{{join .TestImports " "}} {{join .XTestImports " "}}|{{join .EmbedFiles " "}}`

// listPackages asks Go for the imports of all our packages at once, because each question takes a while.
func (ch *changeSet) listPackages(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, "go", "list", "-e", "-f", packageRow, "./...")
	cmd.Dir = ch.root
	rows, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	ch.packages = map[string]goPackage{}
	for row := range strings.Lines(string(rows)) {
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

// isImportedLater reports whether a changed file belongs to a step that later ones import.
func (ch *changeSet) isImportedLater() bool {
	return ch.touches([]string{fmt.Sprintf("steps/0[1-%d]-*", feature.LastStep()-1)})
}

// isNamedOn reports whether a page quotes or links a changed file of a step.
func (ch *changeSet) isNamedOn(p *page) bool {
	text := strings.Join(p.lines, "\n")
	return slices.ContainsFunc(ch.files, func(file string) bool {
		name, inSteps := strings.CutPrefix(file, "steps/") // a lab's links lack that prefix
		return inSteps && path.Ext(name) == ".go" && strings.Contains(text, name)
	})
}

// touches reports whether a pattern matches a changed file, or a folder above one. A page counts only if
// it is named in full, and *.go does not match a test.
func (ch *changeSet) touches(patterns []string) bool {
	for _, file := range ch.files {
		if slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, file) }) {
			return true
		}
	}
	return false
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
