package main

import (
	"path"
	"slices"
	"strings"
)

// Every step imports the earlier ones, so a rename in step 01 would have them all compiled again, once for
// each play. Instead, the pages of later steps wait, and run only if an output of the changed step differs.

// affectsDirectly is affects without the earlier steps that a block's step imports, unless p names the changed file.
func (ch *changeSet) affectsDirectly(p *page, b block) bool {
	if ch == nil || ch.isNamedOn(p) {
		return ch.affects(p, b)
	}
	return ch.reaches(p, withoutEarlierSteps(ch.inputs(p, b)))
}

// isNamedOn reports whether a page quotes or links a changed source file of a step.
func (ch *changeSet) isNamedOn(p *page) bool {
	text := strings.Join(p.lines, "\n")
	return slices.ContainsFunc(ch.files, func(file string) bool {
		return strings.HasPrefix(file, "steps/") && path.Ext(file) == ".go" && strings.Contains(text, file)
	})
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
