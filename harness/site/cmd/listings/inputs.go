package main

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/site/play"
	"zeyrho/harness/site/puzzle"
)

var (
	namedPath    = regexp.MustCompile(`(\./)?\b((?:steps|harness|docs|exercises|solutions)\b[\w./*-]*)`)
	numberInPath = regexp.MustCompile(`(?:^|/)(0\d)-`)
	plotOfARun   = regexp.MustCompile(`\./harness/site/cmd/plot (0\d-[a-z0-9-]+?)(?:-wide)?$`)
	driversVerb  = regexp.MustCompile(`\./harness (explore|crash) `)
	makeCommand  = regexp.MustCompile(`\bmake [a-z]`)
	makeForAMine = regexp.MustCompile(`\bmake (scratch|judge-|sim-)`)
)

// neverRun lists the earlier steps that a step's stories import but do not run. The stories of step 08
// apply entries to their maps directly, without nodes.
var neverRun = map[string][]string{"08": {"05", "07"}}

// affects reports whether the change can alter what a block of p should hold. It is a shortcut for
// make refresh. The tests take none, so they find whatever it misses.
func (ch *changeSet) affects(p *page, b block) bool {
	return ch.reaches(p, ch.inputs(p, b))
}

// reaches reports whether the change touches a block's inputs, its page, or this program.
func (ch *changeSet) reaches(p *page, inputs []string) bool {
	checker := upToStep("", ch.imports("harness/site/cmd/listings"))
	return ch.touches(append(checker, "go.mod", "go.sum", p.path)) || ch.touches(inputs)
}

// inputs returns patterns for the files that a block depends on, apart from its page.
func (ch *changeSet) inputs(p *page, b block) []string {
	switch d := b.directive; d.verb {
	case "play":
		written, err := play.Read(ch.root, d.arg)
		if err != nil {
			return []string{"*"} // the check will say what is wrong
		}
		return append(ch.storyInputs(written.Story), "docs/plays/"+d.arg+".yml", "docs/assets/play-"+d.arg+"-*")
	case "puzzle":
		return []string{puzzle.Stage, "harness/site/puzzle", "docs/assets/puzzle-*"}
	case "drawn":
		return append(ch.commandInputs(p, d.arg), b.body...)
	case "judge":
		return ch.commandInputs(p, "./harness judge "+d.arg)
	case "shell":
		return ch.commandInputs(p, "./"+d.arg)
	case "piece":
		return ch.mineInputs()
	}

	typed := []string{b.directive.arg}
	if server := b.directive.options["server"]; server != "" {
		typed = append(typed, "./"+server)
	}
	if b.directive.options["launch"] != "" {
		typed = append(typed, "make scratch")
	}
	for i, line := range b.body {
		if strings.HasPrefix(line, "$ ") || i > 0 && strings.HasSuffix(b.body[i-1], `\`) {
			typed = append(typed, line)
		}
	}
	return ch.commandInputs(p, strings.Join(typed, "\n"))
}

// storyInputs returns the inputs of a story, such as "05 fencing". A step's stories are one program.
func (ch *changeSet) storyInputs(story string) []string {
	step, _, _ := strings.Cut(story, " ")
	dir := path.Join("steps", feature.Dir(step), "stories")
	inputs := ch.imports(append([]string{dir}, ch.packages[dir].testImports...)...)
	inputs = slices.DeleteFunc(inputs, func(pattern string) bool {
		return slices.Contains(neverRun[step], stepOf(pattern))
	})
	nested := path.Join(path.Dir(dir), "*", "stories")
	inputs = append(inputs, dir)
	inputs = append(inputs, glob(ch.root, nested)...)
	for _, edit := range fields(ch.root, "Without", dir+"/*.*", nested+"/*.*") {
		inputs = append(inputs, edit.name)
	}
	return inputs
}

// plotInputs returns the inputs of a picture such as 05-right-node, which begins with the number of its step.
func (ch *changeSet) plotInputs(name string) []string {
	inputs := append(ch.imports("harness/site/cmd/plot"), "docs/runs")
	beginsWithNodes := func(line string) bool { return strings.HasPrefix(line, "nodes ") }
	if slices.ContainsFunc(linesOf(ch.root, "docs/runs/"+name+".story.txt"), beginsWithNodes) { // the small store plays it
		return append(upToStep("", inputs), "harness/site/puzzle", "solutions/from-scratch")
	}
	step := stepOf(name)
	return append(upToStep(step, inputs), ch.storyInputs(step)...)
}

// mineInputs returns the inputs of the tools for a reader's own store. They start none of our steps.
func (ch *changeSet) mineInputs() []string {
	inputs := upToStep("", ch.imports("harness/judge/cmd/judge", "harness/judge/cmd/wasmsim"))
	return append(inputs, "Makefile", "harness/scripts/*.sh", "harness/scripts/*.mk", "harness/judge",
		"harness/judge/mistakes", "solutions/from-scratch", "solutions/challenges")
}

// commandInputs returns the files that some commands name, and the sources of the programs that they start.
func (ch *changeSet) commandInputs(p *page, commands string) (inputs []string) {
	if makeCommand.MatchString(makeForAMine.ReplaceAllString(commands, "")) {
		return []string{"*"}
	}
	if makeForAMine.MatchString(commands) {
		inputs = ch.mineInputs()
	}
	if m := plotOfARun.FindStringSubmatch(commands); m != nil {
		return ch.plotInputs(m[1])
	}
	commands = driversVerb.ReplaceAllString(commands, "./harness/matrix/cmd/driver ")
	for _, m := range namedPath.FindAllStringSubmatch(commands, -1) {
		isProgram, name := m[1] != "", path.Clean(m[2])
		switch {
		case !isProgram && name == "harness": // a program that an earlier command has built
		case !isProgram || len(ch.imports(name)) == 0: // a package may have been deleted
			inputs = append(inputs, name)
		case name == "harness" && !long.MatchString(commands): // its other verbs run no step
			inputs = append(inputs, upToStep("", ch.imports(name))...)
		default:
			inputs = append(inputs, upToStep(lastStepShown(p, name), ch.imports(name))...)
		}
	}
	return inputs
}

// lastStepShown returns the last step that a program can show on p. Our tools import all steps, but the
// pages of a chapter use them only on its own step and earlier ones.
func lastStepShown(p *page, program string) string {
	if step := stepOf(p.path); step != "" && !strings.HasPrefix(program, "steps/") {
		return step
	}
	return allSteps
}

// allSteps is later than the number of any step.
const allSteps = "99"

// stepOf returns the number of the step or chapter that a file belongs to, such as "05", or "".
func stepOf(file string) string {
	if m := numberInPath.FindStringSubmatch(file); m != nil {
		return m[1]
	}
	return ""
}

// upToStep drops the patterns for steps after last. If last is "", it drops those of all steps.
func upToStep(last string, patterns []string) []string {
	return slices.DeleteFunc(patterns, func(pattern string) bool {
		return strings.HasPrefix(pattern, "steps/") && stepOf(pattern) > last
	})
}
