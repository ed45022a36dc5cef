package stories

import (
	"context"
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/tale"
)

// Opening is how the stories with which make step-N begins have ended.
type Opening struct {
	Harm tale.Tale // the first that has failed, if any

	step, harmed int // the step under test, and the step that Harm belongs to
	own, earlier int // how many stories have ended well
}

// Open plays the stories of a step, up to the first harm. Before them come the earlier steps' stories about
// packages that it imports, because a rule is best explained where it is taught. The programs are kept in dir.
func Open(ctx context.Context, root string, step int, dir string) (Opening, error) {
	o := Opening{step: step}
	imports, err := importsOf(ctx, root, step)
	if err != nil {
		return o, err
	}
	for n := 1; n <= step; n++ {
		program, err := Build(ctx, root, number(n), filepath.Join(dir, number(n)))
		if err != nil {
			return o, err
		}
		tales, err := program.PlayWanted(ctx, func(t tale.Tale) bool {
			isBetweenStories := t.Name == ""
			return n == step || isBetweenStories || liesIn(imports, t.About.Function)
		})
		if err != nil {
			return o, err
		}
		if i := slices.IndexFunc(tales, tale.Tale.Failed); i >= 0 {
			o.Harm, o.harmed = tales[i], n
			break
		}
		o.earlier, o.own = o.earlier+o.own, len(tales)
	}
	return o, nil
}

func number(step int) string { return fmt.Sprintf("%02d", step) }

func folder(step int) string { return "./steps/" + feature.Dir(number(step)) }

// importsOf returns the packages of earlier steps that a step's program is made of, among others.
func importsOf(ctx context.Context, root string, step int) ([]string, error) {
	if step == 1 {
		return nil, nil
	}
	var complaint strings.Builder
	cmd := exec.CommandContext(ctx, "go", "list", "-deps", folder(step))
	cmd.Dir, cmd.Stderr = root, &complaint
	out, err := cmd.Output()
	if err != nil {
		return nil, BuildError{number(step), complaint.String(), err}
	}
	return strings.Fields(string(out)), nil
}

// liesIn reports whether a function, as package zoo names it, belongs to one of the steps' packages.
func liesIn(packages []string, function string) bool {
	dir, name := path.Split(function)
	pkg, _, _ := strings.Cut(name, ".")
	return slices.ContainsFunc(packages, func(p string) bool {
		return strings.HasPrefix(p, "zeyrho/steps/") && strings.HasSuffix(p, "/"+dir+pkg)
	})
}

// PlayWanted returns the wanted tales. If another story ends the program, it starts again without that one.
func (p Program) PlayWanted(ctx context.Context, wanted func(tale.Tale) bool) ([]tale.Tale, error) {
	var skip []string
	for {
		tales, err := p.play(ctx, "-test.skip="+strings.Join(skip, "|"))
		if err != nil {
			return nil, err
		}
		last := tales[len(tales)-1]
		if last.HasEnded() || wanted(last) || last.Test == "" {
			return slices.DeleteFunc(tales, func(t tale.Tale) bool { return !wanted(t) }), nil
		}
		skip = append(skip, pattern(last.Test))
	}
}

// String returns what make step-N says, in whole lines.
func (o Opening) String() string {
	if !o.Harm.Failed() {
		text := fmt.Sprintf("✓ %d stories ended well", o.own+o.earlier)
		if o.earlier > 0 {
			text += fmt.Sprintf(", %d from earlier steps", o.earlier)
		}
		return text + fmt.Sprintf(". To watch one: make trace-%d\n", o.step)
	}

	text := fmt.Sprintf("‼ Step %02d is broken: a story ends in harm.\n", o.step)
	if o.harmed != o.step {
		text += fmt.Sprintf("  It is a story of step %02d, whose code step %02d uses.\n", o.harmed, o.step)
	}
	text += "\n" + o.Harm.Tell()
	if o.Harm.Name == "" {
		text += fmt.Sprintf("again: go test %s/stories\n", folder(o.harmed))
	} else {
		text += fmt.Sprintf("again: make trace-%d STORY=%s\n", o.harmed, o.Harm.Name)
	}
	return text + fmt.Sprintf("\nThe scenarios and the Go tests have not run. To run them all the same:\n  go run ./harness step -tests %d\n", o.step)
}
