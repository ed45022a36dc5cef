// Package probe builds a step's stories so that chosen functions report each call, each line that
// runs, and the values that it computes. It edits copies, so the steps carry no hooks, and every line
// keeps its number.
package probe

import (
	"cmp"
	"context"
	_ "embed" // for the reporter
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"

	"zeyrho/harness/lab/player"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/overlay"
	"zeyrho/harness/zoo"
)

//go:embed reporter/reporter.go
var reporterSource string

// reporterDir is where the overlay puts the reporter, for the steps to import.
const reporterDir = "steps/internal/reporter"

// Program is a step's stories with their probes.
type Program struct {
	player.Program
	Sites []Site // by the number in their events

	files sources
}

// Build compiles the stories of a step, such as "05", after some edits, such as the removal of a rule. Each of the
// functions writes a storyrun.Call when it begins, a storyrun.Line before each statement, and then its values.
// The program and the changed sources go into dir.
func Build(ctx context.Context, root, step, dir string, functions []zoo.Function, edits ...zoo.Edit) (*Program, error) {
	p := &Program{files: sources{}}
	if err := p.files.edit(root, edits); err != nil {
		return nil, err
	}
	for _, f := range functions {
		p.files[f.File] = cmp.Or(p.files[f.File], f.Text)
	}
	probed, err := p.insertProbes(ctx, root, functions)
	if err != nil {
		return nil, err
	}

	probed[filepath.Join(root, reporterDir, "reporter.go")] = reporterSource
	list, err := overlay.Write(root, dir, "", probed)
	if err != nil {
		return nil, err
	}
	p.Program, err = player.Build(ctx, root, step, filepath.Join(dir, "stories"), "-overlay="+list)
	return p, err
}

// insertProbes returns the text of every file that differs from the working copy.
func (p *Program) insertProbes(ctx context.Context, root string, functions []zoo.Function) (sources, error) {
	set, parsed := token.NewFileSet(), map[string]*ast.File{}
	for file, text := range p.files {
		var err error
		if parsed[file], err = parser.ParseFile(set, file, text, parser.SkipObjectResolution); err != nil {
			return nil, err
		}
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	if err := checkTypes(ctx, root, set, parsed, functions, info); err != nil {
		return nil, err
	}

	in := inserter{set: set, info: info, files: p.files, insertions: overlay.Insertions{}}
	for _, f := range functions {
		body := declarationOf(parsed[f.File], f).Body
		in.function = Label(root, f)
		in.insert(body.Lbrace+1, fmt.Sprintf(" reporter.Call(%q);", in.function))
		in.probe(body)
	}
	p.Sites = in.sites

	probed := maps.Clone(p.files)
	for file := range in.insertions {
		in.insert(parsed[file].Name.End(), fmt.Sprintf("; import %q", "zeyrho/"+reporterDir))
		probed[file] = in.insertions.Apply(file, p.files[file])
	}
	return probed, nil
}

// Label returns the name of f and its place, such as "Apply steps/01-map/kv/map.go:42". It is the text of a storyrun.Call.
func Label(root string, f zoo.Function) string { return f.Decl.Name.Name + " " + f.Location(root) }

// declarationOf finds f in its file, which may have been edited.
func declarationOf(file *ast.File, f zoo.Function) *ast.FuncDecl {
	for _, d := range file.Decls {
		if d, ok := d.(*ast.FuncDecl); ok && zoo.NameOf(d) == zoo.NameOf(f.Decl) {
			return d
		}
	}
	panic("an edit has removed " + zoo.NameOf(f.Decl)) // it can change only a body
}

// Source returns f as it was built, without its probes, and the number of its first line. It must be one of the probed functions.
func (p *Program) Source(f zoo.Function) (text string, firstLine int) {
	set := token.NewFileSet()
	file, _ := parser.ParseFile(set, f.File, p.files[f.File], parser.SkipObjectResolution) // Build has parsed it
	d := declarationOf(file, f)
	return p.files[f.File][d.Pos()-1 : d.End()-1], set.Position(d.Pos()).Line
}

// RunAt returns the run of a line that begins with the first of the events, which must be a storyrun.Line.
func (p *Program) RunAt(events []storyrun.Event) Run {
	r := Run{Site: p.Sites[events[0].Site], values: map[int]string{}}
	for _, e := range events[1:] {
		isHere := e.Site == events[0].Site
		if isHere && e.Kind == storyrun.Line {
			break
		}
		if isHere && e.Kind == storyrun.Value {
			r.values[e.Slot] = cmp.Or(r.slots[e.Slot-1][e.Text], e.Text)
		}
	}
	return r
}
