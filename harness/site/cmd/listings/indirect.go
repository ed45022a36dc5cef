package main

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
)

// Every step imports the earlier ones, and every play is a program of its own. So a rename in step 01 would
// have all steps compiled dozens of times. Instead, a block that only imports the changed code waits, and
// runs only if the output of a block nearer to the change differs.

// checkNearestFirst runs the blocks that cannot wait, and then the others if necessary.
func (c *checker) checkNearestFirst(ctx context.Context, paths []string) error {
	isNear := func(p *page, b block) bool { return c.change.affects(p, b) && c.change.affectsDirectly(p, b) }
	isFar := func(p *page, b block) bool { return c.change.affects(p, b) && !c.change.affectsDirectly(p, b) }
	err := c.runJobs(ctx, c.plan(paths, isNear))
	waiting := slices.DeleteFunc(c.plan(paths, isFar), func(j job) bool { return j.runs == 0 })
	if len(waiting) == 0 || ctx.Err() != nil {
		return err
	}

	if c.change.hasNewOutput() {
		fmt.Fprintln(c.out, "An output has changed, so everything else that imports your code runs too.")
		return errors.Join(err, c.runJobs(ctx, waiting))
	}
	for _, j := range waiting {
		c.left["they run code that imports yours, and no nearer output has changed; ALL=1 runs them too"] += j.runs
	}
	return err
}

// affectsDirectly reports whether an affected block cannot wait. A play cannot if it lists code of a changed
// file. Any other block cannot if it shows the changed step, or if its page names the changed file.
func (ch *changeSet) affectsDirectly(p *page, b block) bool {
	if b.is("play") {
		return ch.isNamedIn(b.body) || ch.reaches(p, slices.DeleteFunc(ch.inputs(p, b), isPackageOfAStep))
	}
	return ch.isNamedIn(p.lines) || ch.reaches(p, withoutEarlierSteps(ch.inputs(p, b)))
}

// isNamedIn reports whether some lines of a page quote or link a changed Go file.
func (ch *changeSet) isNamedIn(lines []string) bool {
	text := strings.Join(lines, "\n")
	return slices.ContainsFunc(ch.files, func(file string) bool { return path.Ext(file) == ".go" && strings.Contains(text, file) })
}

func isPackageOfAStep(pattern string) bool {
	return strings.HasPrefix(pattern, "steps/") && strings.HasSuffix(pattern, "*.go")
}

// withoutEarlierSteps drops the patterns for all steps but the last that they name.
func withoutEarlierSteps(patterns []string) []string {
	last := ""
	for _, pattern := range patterns {
		if strings.HasPrefix(pattern, "steps/") {
			last = max(last, stepOf(pattern))
		}
	}
	return slices.DeleteFunc(patterns, func(pattern string) bool {
		return strings.HasPrefix(pattern, "steps/0") && stepOf(pattern) < last
	})
}

// hasNewOutput reports whether an output or a picture differs by now, or git cannot tell. It asks git
// because an earlier refresh may have renewed that output, and then been interrupted.
func (ch *changeSet) hasNewOutput() bool {
	files, err := ch.baseline.Changed("*.md", "*.svg")
	return err != nil || slices.ContainsFunc(files, func(file string) bool {
		before, now := ch.baseline.Text(file), strings.Join(linesOf(ch.root, file), "\n")
		return path.Ext(file) == ".svg" || !slices.Equal(outputsIn(before), outputsIn(now))
	})
}

// outputsIn returns the lines of a page that programs have printed.
func outputsIn(text string) (lines []string) {
	p, err := parsePage("", text)
	if err != nil { // checkPage reports it
		return nil
	}
	for _, b := range p.blocks {
		showsCode := b.is("play") || b.info == "diff" || b.info == "go"
		if b.needsARun() && !showsCode {
			lines = append(lines, b.body...)
		}
	}
	return lines
}
