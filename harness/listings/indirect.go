package main

import (
	"path"
	"slices"
	"strings"
)

// Every step imports the earlier ones, and every play is a program of its own. So a rename in step 01 would
// have all steps compiled dozens of times. Instead, a block that only imports the changed code waits, and
// runs only if the output of a block nearer to the change differs.

// affectsDirectly reports whether an affected block cannot wait. A play cannot if it lists code of the changed
// package. Any other block cannot if it shows the changed step, or if its page names the changed file.
func (ch *changeSet) affectsDirectly(p *page, b block) bool {
	if ch == nil {
		return true
	}
	inputs := ch.inputs(p, b)
	if b.is("play") {
		return ch.reaches(p, slices.DeleteFunc(inputs, func(pattern string) bool {
			dir, isSource := strings.CutSuffix(pattern, "*.go")
			return isSource && strings.HasPrefix(dir, "steps/") && !anyHas(b.body, dir)
		}))
	}
	isNamed := func(file string) bool { return path.Ext(file) == ".go" && anyHas(p.lines, file) }
	return slices.ContainsFunc(ch.files, isNamed) || ch.reaches(p, withoutEarlierSteps(inputs))
}

func anyHas(lines []string, text string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, text) })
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
	files, err := ch.git.ChangedSince(ch.commit, "*.md", "*.svg")
	return err != nil || slices.ContainsFunc(files, func(file string) bool {
		before, now := ch.git.TextAt(ch.commit, file), strings.Join(linesOf(ch.root, file), "\n")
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
