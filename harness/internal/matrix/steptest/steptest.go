// Package steptest answers: what did a step fix, and if somebody has broken it, who got hurt?
//
// It is the verb step, and most of make step-N. A green run shows the step's lessons (lessons.go,
// green.go). A red run lists each finding once (findings.go) and ends with one story (story.go).
// However much is broken, the output has at most 120 lines, and the story is within the last 25.
package steptest

import (
	"cmp"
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
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/text/progress"
	"zeyrho/harness/real"
)

const help = `Give it the number of a step, as in: go run ./harness step 4
It runs the scenarios that the step fixed, on it and on the step before, and
then the rest of the step's column. make step-4 adds -tests.`

// Run runs the verb and returns its exit status.
func Run(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("step", help)
	t := &tester{out: os.Stdout}
	t.flags.Register(fs)
	fs.BoolVar(&t.withTests, "tests", false, "also run the step's Go tests")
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
	step      string
	flags     batch.Flags
	withTests bool
	root      string // the repository
	out       io.Writer

	runs     []batch.Run
	sequels  []batch.Run // runs that were repeated past a broken invariant
	failures []gotest.Failure
}

func (t *tester) run(ctx context.Context) (err error) {
	if t.root, err = real.Root("."); err != nil {
		return err
	}
	shown, rest := t.jobs()
	columns := batch.Columns(slices.Concat(shown, rest))
	bar := progress.New(len(columns))
	defer bar.Clear()
	defer bar.NarrateSparsely(os.Stderr)()

	bar.Show(0, "building the programs, once")
	runner, err := matrix.NewRunner(ctx, matrix.Options{Size: t.flags.Size(rig.Quick), Brief: true, Columns: columns})
	if err != nil {
		return err
	}
	defer runner.Close()

	b := &batch.Batch{Runner: runner, Progress: bar}
	if t.runs, err = b.Run(ctx, shown); err != nil {
		return err
	}
	t.writeLessons()
	others, err := b.Run(ctx, rest)
	if err != nil {
		return err
	}
	t.runs = append(t.runs, others...)
	t.writeOthers(others)

	bar.Show(len(columns), "looking for the harm to a client")
	t.seekHarm(ctx, runner.KeepGoing().Execute)
	bar.Clear()
	if t.withTests {
		err = t.runGoTests(ctx, bar, len(columns))
	}
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	t.writeEnding()
	return nil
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
	return !isCheaper(c) && slices.ContainsFunc(s.Cells, isCheaper)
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
