// Package steptest answers: what did a step fix, and if somebody has broken it, who got hurt?
//
// It is the verb step, and all of make step-N that follows the stories. A green run shows the step's lessons (lessons.go,
// green.go). A red run lists each finding once (findings.go) and ends with one of them in full (ending.go).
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

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/matrix"
	"zeyrho/harness/internal/matrix/batch"
	"zeyrho/harness/internal/matrix/gotest"
	"zeyrho/harness/internal/matrix/result"
	"zeyrho/harness/internal/prints"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/text/progress"
	"zeyrho/harness/real"
)

const help = `Give it the number of a step, as in: go run ./harness step 4
It runs the scenarios that the step fixed, on it and on the step before, and
then the rest of the step's column. make step-4 plays the stories first,
and adds -tests.`

// Run runs the verb and returns its exit status.
func Run(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("step", help)
	t := &tester{out: os.Stdout}
	t.flags.Register(fs)
	fs.BoolVar(&t.withTests, "tests", false, "also run the step's Go tests")
	fs.BoolVar(&t.withStories, "stories", true, "count the step's stories among its Go tests")
	surprises := fs.String("surprises", "", "also name each cell that is not as expected in this `file`")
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
	root        string // the repository
	out         io.Writer

	runs       []batch.Run
	sequels    []batch.Run // runs that were repeated past a broken invariant
	goTests    []goTests
	failures   []gotest.Failure
	noRace     error // why the race detector does not work, if it was wanted
	unfinished bool  // a hang has ended the run
}

func (t *tester) run(ctx context.Context) (err error) {
	if t.root, err = real.Root("."); err != nil {
		return err
	}
	diverted, err := prints.Divert(t.root, "step-"+t.step)
	if err != nil {
		return err
	}
	defer diverted.End()
	shown, rest := t.jobs()
	bar := progress.New(len(shown) + len(rest))
	defer bar.Clear()
	defer bar.NarrateSparsely(os.Stderr)()

	// The Go tests come first, because they show a hang soonest and with the fewest goroutines.
	if t.withTests {
		if err := t.runGoTests(ctx, bar); err != nil {
			return err
		}
	}
	if !t.unfinished {
		if err := t.runScenarios(ctx, bar, shown, rest); err != nil {
			return err
		}
	}
	bar.Clear()
	t.writeGoTests()
	fmt.Fprint(t.out, diverted.Note())
	t.writeEnding()
	return nil
}

// runScenarios runs the jobs and prints what came out as planned. It stops at the first hang.
func (t *tester) runScenarios(ctx context.Context, bar *progress.Bar, shown, rest []batch.Job) error {
	bar.Show(0, "building the programs, once")
	columns := batch.Columns(slices.Concat(shown, rest))
	runner, err := matrix.NewRunner(ctx, matrix.Options{Size: t.flags.Size(rig.Quick), Brief: true, Columns: columns})
	if err != nil {
		return err
	}
	defer runner.Close()

	b := &batch.Batch{Runner: runner, Progress: bar, Impatient: true}
	if err := t.runBatch(ctx, b, shown); err != nil || t.unfinished {
		return err
	}
	t.writeLessons()
	if err := t.runBatch(ctx, b, rest); err != nil || t.unfinished {
		return err
	}
	t.writeOthers(t.runs[len(shown):])

	bar.Show(len(columns), "looking for the harm to a client")
	t.seekHarm(ctx, runner.KeepGoing().Execute)
	return ctx.Err()
}

func (t *tester) runBatch(ctx context.Context, b *batch.Batch, jobs []batch.Job) error {
	runs, err := b.Run(ctx, jobs)
	t.runs = append(t.runs, runs...)
	t.unfinished = slices.ContainsFunc(runs, batch.Run.Hangs)
	return err
}

// jobs returns the jobs that the step's lessons show, and the rest of its columns.
func (t *tester) jobs() (shown, rest []batch.Job) {
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			here := place{s.Name, c.Column}
			switch {
			case c.Expect == matrix.NA, !t.flags.Full && hasCheaper(s, c):
			case slices.ContainsFunc(lessons[t.step], func(l lesson) bool { return l.shows(t.step, here) }):
				shown = append(shown, t.flags.Jobs(s.Name, c)...)
			case feature.Step(c.Column) == t.step:
				rest = append(rest, t.flags.Jobs(s.Name, c)...)
			}
		}
	}
	return shown, rest
}

// hasCheaper reports whether s asks the question of c in another world too, where it costs less.
func hasCheaper(s matrix.Scenario, c matrix.Cell) bool {
	isCheaper := func(other matrix.Cell) bool { return other.Column == c.Column && other.IsCheaper(s.Name) }
	return !c.Irreplaceable && !isCheaper(c) && slices.ContainsFunc(s.Cells, isCheaper)
}

func (t *tester) status() int {
	if len(t.failures) > 0 {
		return cmdline.ExitViolation
	}
	return result.Status(batch.Cells(t.runs))
}

// nameSurprises prints a line for each cell that was not as expected, however many seeds showed it.
func (t *tester) nameSurprises(w io.Writer) error {
	for _, runs := range groupBy(where(t.runs, isSurprise), placeOf) {
		c := result.Worst(batch.Cells(runs))
		fmt.Fprintf(w, "scenario %s on %s: %s\n", c.Scenario, matrix.Heading(c.Column), c.Mark())
	}
	return nil
}
