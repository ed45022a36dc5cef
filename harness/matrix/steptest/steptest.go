// Package steptest runs one step's Go tests and scenarios, and reports what the step has fixed or who got hurt.
//
// It is the verb step, and all of make step-N that follows the stories. A green run shows the step's lessons (lessons.go,
// green.go). After a change, the nearest scenarios run first (order.go), and the first harm ends the run (schedule.go).
// A red run lists each finding once (findings.go) and ends with one failure in full (ending.go).
// However much is broken, the output has at most 120 lines, and the ending is within the last 25.
package steptest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/debugprint"
	"zeyrho/harness/lab/player/gotest"
	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/slicesx"
)

const help = `Give it the number of a step, as in: go run ./harness step 4
It runs the scenarios that the step fixed, on it and on the step before, and
then the rest of the step's column. make step-4 plays the stories first,
and adds -tests. If you have changed the step, the first harm ends the run.`

// Run runs the verb and returns its exit status.
func Run(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("step", help)
	t := &tester{out: os.Stdout}
	t.flags.Register(fs)
	fs.BoolVar(&t.withTests, "tests", false, "also run the step's Go tests")
	fs.BoolVar(&t.withStories, "stories", true, "count the step's stories among its Go tests")
	surprises := fs.String("surprises", "", "go on after harm, and name each cell that is not as expected in this `file`")
	story := fs.String("failed-story", "", "end with the text of this `file`, unless a scenario finds harm")
	operands, err := cmdline.ParseOperands(fs, args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if t.step, err = parseStep(operands); err != nil {
		return cmdline.ExitUsage, err
	}
	if err := t.flags.Check(); err != nil {
		return cmdline.ExitUsage, err
	}
	if *story != "" {
		if t.failedStory, err = os.ReadFile(*story); err != nil {
			return cmdline.ExitUsage, err
		}
	}
	t.wantsAll = *surprises != ""
	if err := t.run(ctx); err != nil {
		return cmdline.ExitUsage, err
	}
	if *surprises != "" {
		err = cmdline.WriteTo(*surprises, t.nameSurprises)
	}
	return t.status(), err
}

// parseStep returns the one step that operands name, such as "04".
func parseStep(operands []string) (string, error) {
	if len(operands) != 1 {
		return "", errors.New("name one step, as in: step 4")
	}
	step, err := strconv.Atoi(operands[0])
	if err != nil || step < 1 || step > feature.LastStep() {
		return "", fmt.Errorf("there is no step %q: the steps are 1 to %d", operands[0], feature.LastStep())
	}
	return fmt.Sprintf("%02d", step), nil
}

// tester tests one step.
type tester struct {
	step        string
	flags       batch.Flags
	withTests   bool
	withStories bool
	wantsAll    bool   // harm does not end the run
	failedStory []byte // the ending of a story that has failed without showing harm
	root        string // the repository
	change      change.Change
	out         io.Writer

	runs     []batch.Run
	sequels  []batch.Run // runs that were repeated past a broken invariant
	repeats  []batch.Run // runs that were repeated alone, to confirm their failure
	goTests  []goTests
	failures []gotest.Failure
	noRace   error // why the race detector does not work, if it was wanted
}

func (t *tester) run(ctx context.Context) (err error) {
	if t.root, err = real.Root("."); err != nil {
		return err
	}
	t.change = change.Find(ctx, t.root, t.step)
	diverted, err := debugprint.Divert(t.root, "step-"+t.step)
	if err != nil {
		return err
	}
	defer diverted.End()
	bar := progress.New(len(slices.Concat(t.jobs())))
	defer bar.Clear()
	defer bar.NarrateSparsely(os.Stderr)()

	if err := t.runAll(ctx, bar); err != nil {
		return err
	}
	bar.Say("looking for code that is not deterministic")
	varying := t.findVarying(ctx)
	bar.Clear()
	t.writeGoTests()
	fmt.Fprint(t.out, diverted.Note())
	t.writeEnding()
	t.writeVarying(varying)
	return ctx.Err()
}

// jobs returns the jobs that the step's lessons show, and the rest of its columns.
func (t *tester) jobs() (shown, rest []batch.Job) {
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			switch {
			case c.Expect == matrix.NA, !t.flags.Full && !c.Irreplaceable && s.HasCheaper(c):
			case t.isLesson(place{s.Name, c.Column}):
				shown = append(shown, t.flags.Jobs(s.Name, c)...)
			case feature.Step(c.Column) == t.step:
				rest = append(rest, t.flags.Jobs(s.Name, c)...)
			}
		}
	}
	return shown, rest
}

// isLesson reports whether one of the step's lessons rests on the cell at p.
func (t *tester) isLesson(p place) bool {
	return slices.ContainsFunc(lessons[t.step], func(l lesson) bool { return l.shows(t.step, p) })
}

func (t *tester) status() int {
	if len(t.failures) > 0 || t.failedStory != nil {
		return cmdline.ExitViolation
	}
	return result.Status(batch.Cells(t.runs))
}

// nameSurprises prints a line for each cell that was not as expected, however many seeds showed it.
func (t *tester) nameSurprises(w io.Writer) error {
	for _, runs := range groupBy(slicesx.Filter(t.runs, isSurprise), placeOf) {
		c := result.Worst(batch.Cells(runs))
		fmt.Fprintf(w, "scenario %s on %s: %s\n", c.Scenario, matrix.Heading(c.Column), c.Mark())
	}
	return nil
}
