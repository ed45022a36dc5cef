package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/exercise"
	"zeyrho/harness/util/gocmd"
	"zeyrho/harness/zoo"
)

// editFiles match the edits of the steps that have the form of a bug of the zoo.
var editFiles = []string{"harness/zoo/bugs/*.diff", "harness/zoo/without/*/*.diff", "solutions/0*/*/*/*.diff"}

// checkPlanted checks that every edit of the steps still fits and compiles: the zoo's bugs, the removals
// of the stories' rules, and the exercises' starters and their right and wrong answers.
func (c *checker) checkPlanted(ctx context.Context) error {
	var together []zoo.Bug
	for _, file := range glob(c.root, editFiles...) {
		b, err := zoo.Read(path.Join(c.root, file))
		if err != nil {
			c.reportAt(file, 1, "%v", err)
			continue
		}
		b.File, b.ID = file, fmt.Sprint("edit", len(together)) // two folders may have files of the same name
		together = append(together, b)
	}

	answers, err := exercise.Bugs(c.root)
	answers = slices.DeleteFunc(answers, func(b zoo.Bug) bool { return strings.HasPrefix(b.File, "harness/") })
	unread := slices.DeleteFunc(slices.Clone(answers), func(b zoo.Bug) bool { return len(b.Edits) > 0 })
	if err != nil && len(unread) == 0 {
		return err
	}
	for _, b := range unread {
		c.reportAt(b.File, 1, "it must be valid Go, and begin with a function that the step has")
	}
	if err := c.compile(ctx, append(together, answers...), "./steps/..."); err != nil {
		return fmt.Errorf("the steps do not compile: %w", err)
	}

	alone, err := exercise.Whole(c.root)
	for _, b := range alone {
		if err := c.compile(ctx, []zoo.Bug{b}, "./"+path.Dir(b.Edits[0].In)); err != nil {
			c.reportAt(b.File, 1, "it no longer compiles: %v", err)
		}
	}
	return err
}

// compile compiles packages with bugs planted in them, and reports each bug that has to be left out.
func (c *checker) compile(ctx context.Context, bugs []zoo.Bug, packages string) error {
	dir, err := os.MkdirTemp("", "planted")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	stale, err := zoo.Build(bugs, func(plant func(root, dir string) (string, error)) error {
		overlay, err := plant(c.root, dir)
		if err != nil {
			return err
		}
		_, err = gocmd.In(c.root).Run(ctx, "build", "-buildmode=archive", "-overlay", overlay, packages) // this mode skips programs
		return err
	})
	for _, b := range bugs {
		if stale[b.ID] != nil {
			c.reportEdit(b.File, strings.TrimSpace(errors.Unwrap(stale[b.ID]).Error()))
		}
	}
	return err
}

var (
	placeInCopy   = regexp.MustCompile(`(?m)^.*?(\.go|bug \S+ in \S+?):\d+(:\d+)?: `)
	undefinedName = regexp.MustCompile(`([\w.]+) undefined|undefined: (\S+)`)
)

// reportEdit reports a complaint about an edit, at the line that has the undefined name or else where the
// edit begins. The compiler's own place is of no use, because it lies in a temporary copy.
func (c *checker) reportEdit(file, complaint string) {
	complaint = placeInCopy.ReplaceAllString(complaint, "")
	wanted := "@@"
	if m := undefinedName.FindStringSubmatch(complaint); m != nil {
		wanted = cmp.Or(m[1], m[2])
	}
	line := slices.IndexFunc(linesOf(c.root, file), func(line string) bool { return strings.Contains(line, wanted) })
	c.reportAt(file, max(1, line+1), "%s", complaint)
}
