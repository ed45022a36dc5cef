package probe

import (
	"cmp"
	"context"
	"fmt"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/typecheck"
	"zeyrho/harness/zoo"
)

// sources holds the text of some files, by absolute path.
type sources map[string]string

// Edit returns the functions that the edits change, each with its new Body, in the order of their first edit.
func Edit(root string, edits []zoo.Edit) (changed []*zoo.Function, err error) {
	byName := map[string]*zoo.Function{}
	for _, e := range edits {
		if byName[e.In] == nil {
			f, err := zoo.Find(root, e.In)
			if err != nil {
				return nil, fmt.Errorf("only an edit within a function can be shown: %w", err)
			}
			byName[e.In], changed = &f, append(changed, &f)
		}
		if err := byName[e.In].Replace(e.Old, strings.TrimSpace(e.New)); err != nil {
			return nil, fmt.Errorf("%s: %w", e.In, err)
		}
	}
	return changed, nil
}

// edit adds the files that the edits change.
func (s sources) edit(root string, edits []zoo.Edit) error {
	changed, err := Edit(root, edits)
	if err != nil {
		return err
	}
	// Last first, so that a change moves no function that is still to come.
	slices.SortFunc(changed, func(a, b *zoo.Function) int { return int(b.Decl.Pos() - a.Decl.Pos()) })
	for _, f := range changed {
		text, body, name := cmp.Or(s[f.File], f.Text), f.Decl.Body, f.Decl.Name
		// The original stays, without a name, since it may be the last to use an import.
		original := f.Text[f.Decl.Pos()-1:name.Pos()-1] + "_" + f.Text[name.End()-1:f.Decl.End()-1]
		s[f.File] = text[:body.Pos()-1] + f.Body + text[body.End()-1:] + "\n" + original + "\n"
	}

	for file, text := range s {
		formatted, err := format.Source([]byte(text))
		if err != nil {
			return fmt.Errorf("%s, once edited: %w", file, err)
		}
		s[file] = string(formatted)
	}
	return nil
}

// checkTypes fills in info for the packages of the functions. Their files are read unless parsed has them.
func checkTypes(ctx context.Context, root string, set *token.FileSet, parsed map[string]*ast.File, functions []zoo.Function, info *types.Info) error {
	dirs := slicesx.Map(functions, func(f zoo.Function) string { return filepath.Dir(f.File) })
	dirs = slices.Compact(slices.Sorted(slices.Values(dirs)))
	if len(dirs) == 0 {
		return nil
	}
	imports, err := typecheck.Imports(ctx, root, set, dirs...)
	if err != nil {
		return err
	}

	config := types.Config{Importer: imports}
	for _, dir := range dirs {
		files, err := typecheck.Parse(set, dir, parsed)
		if err == nil {
			_, err = config.Check(dir, set, files, info)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
