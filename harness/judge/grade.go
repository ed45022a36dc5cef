package judge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/grade"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/spreadsheet"
	"zeyrho/steps/support/saved"
)

const securityWarning = `This runs code that others wrote, and it can do whatever you can do here. Use a virtual machine or
a container that holds no secrets and that you can afford to lose. Ctrl-C stops it.`

// gradeOptions holds the flags of grade.
type gradeOptions struct {
	tryOptions    options // the tests that every store gets
	folders       []string
	seeds         int
	limit         time.Duration
	printJSON     bool
	byteOrderMark bool // Excel needs one before the CSV, but many scripts then miss the first column

	csvFile, markdownFile, junitFile string // files; "" means none
}

// Grade is the verb grade.
func Grade(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("grade", `Judges the stores of a class, one after another, and gives a point for each test:

  go run ./harness grade -stage 5 -csv marks.csv -bom class/* -- sh start.sh

The command after the two dashes is run in each folder. A failure does not end the
tests. If you interrupt grade, the same command resumes where it stopped.
The exit status is 0 whatever the verdicts are.

`+securityWarning)
	var g gradeOptions
	cmdline.StageVar(fs, &g.tryOptions.step, "test stages 1 to `N`; the default is the five levels for one server")
	fs.StringVar(&g.tryOptions.part, "part", "", "test all stages, and the part `NAME`: "+course.ListParts())
	fs.StringVar(&g.tryOptions.challenge, "challenge", "", "test all stages, and the challenge `NAME`: "+course.ListChallenges())
	fs.IntVar(&g.seeds, "seeds", 1, "run each test with the seeds 1 to `N`; its point needs them all")
	fs.DurationVar(&g.limit, "limit", 5*time.Minute, "how long judging one store with one seed may take")
	fs.DurationVar(&g.tryOptions.startTimeout, "start", time.Minute, "how long a store may take to compile and listen")
	fs.StringVar(&g.tryOptions.dataDir, "dir", "", "put DIR below this `folder`; the default is the current folder")
	fs.BoolVar(&g.printJSON, "json", false, "print a line of JSON for each store")
	fs.StringVar(&g.csvFile, "csv", "", "also write a table for a spreadsheet to this `file`")
	fs.BoolVar(&g.byteOrderMark, "bom", false, "begin the file of -csv with a byte order mark, which Excel needs for a name like Zoë")
	fs.StringVar(&g.markdownFile, "markdown", "", "also write a table for each store to this `file`")
	fs.StringVar(&g.junitFile, "junit", "", "also write a JUnit report to this `file`")
	if err := g.parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	return cmdline.ExitOK, g.run(ctx)
}

// parse reads flags and folders, in any order, and the command after them. It also checks them.
func (g *gradeOptions) parse(fs *flag.FlagSet, args []string) (err error) {
	if i := slices.Index(args, "--"); i >= 0 {
		args, g.tryOptions.command = args[:i], args[i+1:]
	}
	if g.folders, err = cmdline.ParseOperands(fs, args); err != nil {
		return err
	}
	return cmp.Or(checkStage(fs, g.tryOptions.step), g.check(), spreadsheet.CheckBOM(g.csvFile, g.byteOrderMark))
}

// check refuses arguments that make no sense, before the first store is started.
func (g *gradeOptions) check() error {
	switch {
	case len(g.folders) == 0 || len(g.tryOptions.command) == 0:
		return errors.New(cmdline.Respell("which stores, and how do they start? For instance: go run ./harness grade class/* -- sh start.sh"))
	case g.seeds < 1:
		return fmt.Errorf("-seeds %d: must be at least 1", g.seeds)
	case g.limit <= 0:
		return fmt.Errorf("-limit %v: must be positive", g.limit)
	}
	for _, folder := range g.folders {
		if _, err := os.Lstat(folder); err != nil {
			return fmt.Errorf("there is no folder %q", folder)
		}
	}
	return g.tryOptions.checkTests()
}

// run judges every store, and brings the reports up to date after each.
func (g *gradeOptions) run(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	settings := append(g.tryFlags(), fmt.Sprint(g.seeds), g.limit.String(), cmdline.Harness(), os.Getenv("ZEYRHO_SIGHT"))
	checkpoint, err := grade.OpenCheckpoint(cmdline.Output("grading"), self, g.tryOptions.command, settings, isSource)
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, securityWarning)
	p := progress.New(len(g.folders))
	defer p.Clear()
	defer p.Narrate(os.Stderr)()

	var sheets []grade.Sheet // one for every store, so that the reports of an interrupted run do not look complete
	for _, folder := range g.folders {
		sheets = append(sheets, grade.Unjudged(folder, g.tryOptions.blankSheet(), "Not judged yet.", ""))
	}
	for i, folder := range g.folders {
		turn := fmt.Sprintf("%s (%d of %d)", folder, i+1, len(g.folders))
		sheet, resumed, err := checkpoint.Judge(folder, func() (grade.Sheet, error) {
			p.Above(os.Stderr, "Judging "+turn+" …")
			p.Show(i, folder)
			return g.gradeStore(ctx, self, folder), ctx.Err()
		})
		p.Clear()
		if ctx.Err() != nil {
			fmt.Fprintln(os.Stderr, "\nRun the same command to resume with "+turn+".")
			return ctx.Err()
		}
		if resumed {
			fmt.Fprintln(os.Stderr, "Keeping the verdict on "+turn+" from the run that was interrupted.")
		}
		sheets[i] = sheet
		if err := errors.Join(err, g.print(sheet), g.writeReports(sheets)); err != nil {
			return err
		}
	}
	checkpoint.Forget(g.folders)
	return nil
}

func (g *gradeOptions) print(s grade.Sheet) error {
	if g.printJSON {
		return json.NewEncoder(os.Stdout).Encode(s)
	}
	_, err := fmt.Println(s.Text())
	return err
}

func (g *gradeOptions) writeReports(sheets []grade.Sheet) (err error) {
	report := func(file, text string) {
		if file != "" {
			err = errors.Join(err, cmdline.WriteTo(file, cmdline.Text(text)))
		}
	}
	csv := grade.CSV(sheets)
	if g.byteOrderMark {
		csv = saved.Mark + csv
	}
	report(g.csvFile, csv)
	report(g.markdownFile, grade.Markdown(sheets))
	report(g.junitFile, grade.JUnit(sheets))
	return err
}

// gradeStore returns the sheet of one store, with the worst result that any seed has found for each test.
func (g *gradeOptions) gradeStore(ctx context.Context, self, folder string) grade.Sheet {
	var worst []grade.Test
	stopped := false
	for seed := 1; seed <= g.seeds; seed++ {
		sheet, late := g.trySeed(ctx, self, folder, seed)
		if sheet.Verdict == grade.NotJudged && !late {
			sheet.Why = strings.TrimSpace(grade.Missing(folder, g.tryOptions.command, isSource) + "\n" + sheet.Why)
			return sheet
		}
		if seed == 1 {
			worst = sheet.Tests
		}
		worst = grade.Worse(worst, sheet.Tests)
		stopped = stopped || late // the other seeds are still run, because a point needs them all
	}
	sheet := g.tryOptions.scoreLines(folder, worst)
	if stopped {
		why := fmt.Sprintf("It had not finished after %v and was stopped. Is the machine busy? Then give it a longer -limit.", g.limit)
		sheet = sheet.Stopped(why)
	}
	return sheet
}

// trySeed runs try -json as a process, so that no store can take the whole run down. Once the limit
// has passed, try ends the store's processes and reports what it has found so far.
func (g *gradeOptions) trySeed(ctx context.Context, self, folder string, seed int) (sheet grade.Sheet, late bool) {
	ctx, done := context.WithTimeout(ctx, g.limit)
	defer done()
	args := slices.Concat([]string{"try", "-json", "-in", folder, "-seed", fmt.Sprint(seed)}, g.tryFlags(), []string{"--"}, g.tryOptions.command)
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Args[0] = os.Args[0]                              // the line that repeats a failure begins with this
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // ctrl-C must reach us first, or half a sheet would count
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 10 * time.Second // then try is killed, and its subreapers kill the store
	var complaint strings.Builder
	cmd.Stderr = &complaint

	said, err := cmd.Output()
	late = err != nil && ctx.Err() != nil
	signalled := cmd.ProcessState != nil && cmd.ProcessState.ExitCode() == cmdline.ExitInterrupted
	if json.Unmarshal(said, &sheet) != nil || signalled && !late {
		why := strings.TrimSpace(fmt.Sprintf("%s%v", progress.WithoutNarration(complaint.String()), err))
		sheet = grade.Unjudged(folder, g.tryOptions.blankSheet(), why, "")
	}
	return sheet, late
}

// tryFlags returns the flags of try that are the same for every store and every seed.
func (g *gradeOptions) tryFlags() []string {
	return append(g.tryOptions.testFlags(), "-start", g.tryOptions.startTimeout.String())
}
