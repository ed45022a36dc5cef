package matrix

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

// Options say how a Runner is set up.
type Options struct {
	Size    rig.Size                               // how much each run does
	Brief   bool                                   // skip the history of a simulated run that comes out as expected
	Columns []string                               // the steps to build; nil means all
	World   string                                 // Sim if no other cells will run, so that less is built
	Overlay func(root, dir string) (string, error) // what to build in place of the sources; see real.Builder
}

// Heading returns the heading of a column.
func Heading(column string) string {
	if column != rig.StepOf(column) {
		return column
	}
	return rig.StepName(column)
}

// NewRunner builds the programs. Close it when done.
func NewRunner(ctx context.Context, o Options) (*rig.Runner, error) {
	root, err := real.Root(".")
	if err != nil {
		return nil, err
	}
	if o.Columns == nil {
		o.Columns = rig.Columns()
	}
	packages := []string{"harness/driver"}
	for _, c := range o.Columns {
		p := "steps/" + rig.StepName(c)
		if rig.StartsProgram(c, o.World) && !slices.Contains(packages, p) {
			packages = append(packages, p)
		}
	}
	tags := "" // see the driver's comment
	if len(o.Columns) > 0 && !slices.ContainsFunc(o.Columns, feature.Cluster.In) {
		tags = "early"
	} else if o.World == rig.Sim {
		tags = "simulated"
	}
	built, err := real.Builder{Root: root, Overlay: o.Overlay, Tags: tags, Limits: true}.Build(ctx, packages...)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "zeyrho-")
	if err != nil {
		return nil, err
	}
	l := &rig.Runner{Adapter: stepAdapter{}, Size: o.Size, Brief: o.Brief, Dir: dir, Programs: map[string]string{}, Cpu: new(atomic.Int64)}
	for pkg, program := range built {
		l.Programs[filepath.Base(pkg)] = program
	}
	return l, nil
}
