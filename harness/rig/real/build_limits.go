package real

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/overlay"
)

// driver is the program that runs the simulations.
const driver = "harness/matrix/cmd/driver"

// complaint matches the first error of a compiler.
var complaint = regexp.MustCompile(`\S+:\d+:.*`)

// buildWithLimits is build for a program in which the steps' limits are variables. A reader's own
// code may need one of them as a constant. Then they all keep their real values, and it says so.
func (b Builder) buildWithLimits(ctx context.Context, pkg, program, base string) error {
	dir := filepath.Dir(program)
	variable, err := limits.Overlay(b.Root, filepath.Join(dir, "limits"), cmp.Or(base, overlay.Inherited()))
	if err != nil {
		return err
	}

	from := b
	if counting() { // go build -cover ignores an overlay
		from.Root = filepath.Join(dir, "tree")
		if err := copyTree(b.Root, from.Root, variable); err != nil {
			return fmt.Errorf("copy the sources to %s: %w", from.Root, err)
		}
		variable = ""
	}
	failure := from.build(ctx, pkg, program, variable)
	if failure == nil {
		return nil
	}

	if err := b.build(ctx, pkg, program, base); err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "No run will have small limits, because the steps do not compile with variables in their place: %s\n", complaint.FindString(failure.Error()))
	return nil
}

// counting reports whether the programs are built with counters for make coverage.
func counting() bool { return os.Getenv("GOCOVERDIR") != "" }

// copyTree copies the Go sources of the programs from root to tree, with an overlay applied.
func copyTree(root, tree, list string) error {
	replace, err := overlay.Read(list)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(tree); err != nil {
		return err
	}

	for _, dir := range []string{"steps", "harness"} {
		if err := os.CopyFS(filepath.Join(tree, dir), os.DirFS(filepath.Join(root, dir))); err != nil {
			return err
		}
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		replace[filepath.Join(root, name)] = filepath.Join(root, name)
	}
	for file, other := range replace {
		text, err := os.ReadFile(other)
		if err == nil {
			err = os.WriteFile(filepath.Join(tree, strings.TrimPrefix(file, root)), text, 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
