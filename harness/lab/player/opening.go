package player

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/lab/story/boxes"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/gocmd"
	"zeyrho/harness/util/slicesx"
)

// Opening is how the stories with which make step-N begins have ended.
type Opening struct {
	root   string
	step   int
	change change.Change

	failures     []failure // the most telling first
	logs         string    // the nodes' logs at the end of that story, drawn; "" if it has none
	own, earlier int       // how many stories were played
}

// Open plays the stories of a step, such as "05", and the earlier steps' stories about packages that it imports. It begins
// with the steps that have changed, and stops after the first whose stories settle the matter. Otherwise the earlier step
// comes first, because a rule is best explained where it is taught. The programs are kept in dir.
func Open(ctx context.Context, root, name, dir string, c change.Change) (Opening, error) {
	step, err := strconv.Atoi(name)
	if err != nil {
		return Opening{}, err
	}
	o := Opening{root: root, step: step, change: c}
	imports, err := importsOf(ctx, root, step)
	if err != nil {
		return o, err
	}
	for _, n := range o.order() {
		program, err := Build(ctx, root, number(n), filepath.Join(dir, number(n)))
		if err != nil {
			return o, err
		}
		runs, err := program.PlayWanted(ctx, func(t storyrun.Run) bool {
			isBetweenStories := t.Name == ""
			return n == step || isBetweenStories || liesIn(imports, t.About.Function)
		})
		if err != nil {
			return o, err
		}
		o.add(n, runs)
		if len(o.failures) > 0 && o.failures[0].step == n {
			o.logs = program.finalLogs(ctx, o.failures[0].Run)
		}
		if o.IsFinal() {
			break
		}
	}
	return o, nil
}

// finalLogs plays a script again, and draws the logs at its end. The first run takes no pictures, because drawing
// a reader's store may fail, which is not the store's fault.
func (p Program) finalLogs(ctx context.Context, t storyrun.Run) string {
	if t.Script == "" {
		return ""
	}
	runs, err := p.WithBoxes().Play(ctx, t.Test)
	if err != nil || len(storyrun.Only(runs[0].Events, storyrun.Failure)) > 0 {
		return ""
	}
	return boxes.Logs(boxes.PicturesIn(runs[0].Events))
}

// order returns the steps up to the one under test, those that have changed first.
func (o Opening) order() (steps []int) {
	var unchanged []int
	for n := 1; n <= o.step; n++ {
		isInStep := func(dir string) bool { return strings.HasPrefix("./"+dir, folder(n)) }
		if slices.ContainsFunc(o.change.Packages(), isInStep) {
			steps = append(steps, n)
		} else {
			unchanged = append(unchanged, n)
		}
	}
	return append(steps, unchanged...)
}

func (o *Opening) add(step int, runs []storyrun.Run) {
	if step == o.step {
		o.own += len(runs)
	} else {
		o.earlier += len(runs)
	}
	for _, t := range slicesx.Filter(runs, storyrun.Run.Failed) {
		o.failures = append(o.failures, o.examine(step, t))
	}
	slices.SortStableFunc(o.failures, compareFailures)
}

// IsFinal reports whether a failed story ends the run. One that has shown no harm, and whose rule
// is intact, leaves it to the scenarios to find some.
func (o Opening) IsFinal() bool { return len(o.failures) > 0 && o.failures[0].weight() < undecided }

func number(step int) string { return fmt.Sprintf("%02d", step) }

func folder(step int) string { return "./steps/" + feature.Dir(number(step)) }

// importsOf returns the packages of earlier steps that a step's program is made of, among others.
func importsOf(ctx context.Context, root string, step int) ([]string, error) {
	if step == 1 {
		return nil, nil
	}
	out, err := gocmd.In(root).Run(ctx, "list", "-deps", folder(step))
	if err != nil {
		return nil, BuildError{number(step), out, errors.Unwrap(err)}
	}
	return strings.Fields(out), nil
}

// liesIn reports whether a function, as package zoo names it, belongs to one of the steps' packages.
func liesIn(packages []string, function string) bool {
	dir, name := path.Split(function)
	pkg, _, _ := strings.Cut(name, ".")
	return slices.ContainsFunc(packages, func(p string) bool {
		return strings.HasPrefix(p, "zeyrho/steps/") && strings.HasSuffix(p, "/"+dir+pkg)
	})
}

// PlayWanted returns the wanted runs. If another story ends the program, it starts again without that one.
func (p Program) PlayWanted(ctx context.Context, wanted func(storyrun.Run) bool) ([]storyrun.Run, error) {
	var skip []string
	for {
		runs, err := p.play(ctx, "-test.skip="+strings.Join(skip, "|"))
		if err != nil {
			return nil, err
		}
		last := runs[len(runs)-1]
		if last.HasEnded() || wanted(last) || last.Test == "" {
			return slices.DeleteFunc(runs, func(t storyrun.Run) bool { return !wanted(t) }), nil
		}
		skip = append(skip, gotest.Pattern(last.Test))
	}
}
