package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/report"
	"zeyrho/harness/scenario"
)

func runStep(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("step", "Give it the number of a step, as in: go run ./harness step 4\nIt runs the scenarios that the step fixed, on it and on the step before, and\nthen the rest of the step's column. make step-4 adds the step's Go tests.")
	sel := selection{size: scenario.Quick}
	sel.registerRuns(fs)
	surprises := fs.String("surprises", "", "also name each cell that is not as expected in this `file`")
	operands, err := cmdline.ParseOperands(fs, args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	step, err := parseStep(operands)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	sections, err := sel.sections(step)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	m, err := sel.tell(ctx, os.Stdout, step, sections)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if *surprises != "" {
		err = cmdline.WriteTo(*surprises, func(w io.Writer) error { nameSurprises(w, m.Cells); return nil })
	}
	return status(m), err
}

// parseStep returns the number of the one step that operands name.
func parseStep(operands []string) (int, error) {
	if len(operands) != 1 {
		return 0, errors.New("name one step, as in: step 4")
	}
	step, err := strconv.Atoi(operands[0])
	if err != nil || step < 1 || step > lastStep() {
		return 0, fmt.Errorf("there is no step %q: the steps are 1 to %d", operands[0], lastStep())
	}
	return step, nil
}

// topic is what a scenario shows about a step.
type topic int

// The topics, in the order in which they are told.
const (
	topicFixed  topic = iota // red on the step before; for the first step, whatever is green
	topicBreaks              // red until a later step
	topicWeaker              // red on a weaker variant of this step
	topicRest
)

// section is the jobs of one topic.
type section struct {
	topic topic
	jobs  []job
}

// sections sorts the jobs of a step by topic. It adds the jobs of the step before that this step turns green.
func (s selection) sections(step int) ([]section, error) {
	s.steps = strconv.Itoa(step)
	own, err := s.jobs()
	if err != nil {
		return nil, err
	}
	before, err := s.fixedBy(step)
	if err != nil {
		return nil, err
	}

	own = slices.DeleteFunc(own, func(j job) bool { return !applies(j.cell) })
	all := slices.Concat(before, own)
	sections := []section{{topic: topicFixed}, {topic: topicBreaks}, {topic: topicWeaker}, {topic: topicRest}}
	for _, j := range all {
		t := topicOf(j.scenario.Name, step, all)
		sections[t].jobs = append(sections[t].jobs, j)
	}
	return sections, nil
}

// fixedBy returns the jobs that fail on the step before step, and that step fixes. If the step before has several
// columns, only the last counts: it is the one that step builds on.
func (s selection) fixedBy(step int) ([]job, error) {
	if step == 1 {
		return nil, nil
	}
	columns, err := parseSteps(strconv.Itoa(step - 1))
	if err != nil {
		return nil, err
	}
	s.steps = columns[len(columns)-1]
	jobs, err := s.jobs()
	return slices.DeleteFunc(jobs, func(j job) bool { return j.cell.FixedBy != twoDigits(step) }), err
}

// topicOf returns the topic of the named scenario, which follows from its planned failures among jobs.
func topicOf(name string, step int, jobs []job) topic {
	i := slices.IndexFunc(jobs, func(j job) bool { return j.scenario.Name == name && j.cell.Expect == scenario.Fails })
	switch {
	case i < 0 && step == 1:
		return topicFixed
	case i < 0:
		return topicRest
	case scenario.StepOf(jobs[i].cell.Column) != twoDigits(step):
		return topicFixed
	case jobs[i].cell.FixedBy == twoDigits(step):
		return topicWeaker
	}
	return topicBreaks
}

func twoDigits(step int) string { return fmt.Sprintf("%02d", step) }

// tell runs one section after another, and prints each as soon as it has run.
func (s *selection) tell(ctx context.Context, w io.Writer, step int, sections []section) (*report.Matrix, error) {
	var jobs []job
	for _, sec := range sections {
		jobs = append(jobs, sec.jobs...)
	}
	b := s.newBatch(jobs)
	defer b.progress.Clear()
	defer b.progress.Narrate(os.Stderr)()
	leave, err := b.build(ctx)
	if err != nil {
		return nil, err
	}
	defer leave()

	var all []report.Cell
	for _, sec := range sections {
		cells, err := b.run(ctx, sec.jobs)
		if err != nil {
			return nil, err
		}
		sec.write(w, step, cells)
		all = append(all, cells...)
	}
	if s.seeds > 1 {
		fmt.Fprintf(w, "Each scenario ran with %d seeds.\n\n", s.seeds)
	}
	writeReasons(w, all)
	return matrixOf(all), nil
}
