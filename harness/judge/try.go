// Package judge runs tests against a reader's own store and gives the verdicts. It implements the verbs try and
// grade, and so make judge-N.
//
// The tests are in package stages. This package picks them (try.go), runs
// them (seeds.go, order.go, run.go, retry.go), decides (verdict.go), explains a red line (explain.go, hints.go), and says
// what could not be tested (summary.go).
package judge

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/admission"
	"zeyrho/harness/util/gctune"
	"zeyrho/harness/util/progress"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/util/timerslack"
)

// options holds the flags of try.
type options struct {
	command       []string
	cluster       bool
	level         int
	step          int    // the last stage whose guarantees are tested; 0 means the levels instead
	onlyScenario  string // the only test to run; "" means all
	seed          uint64
	seedCount     uint64 // how many seeds to try, beginning with seed
	seedChosen    bool   // the reader named seeds, so a line that repeats a run must name its seed
	lang          string
	dataDir       string // the folder below which the store keeps its files; "" means with the other output
	historyPrefix string // prefix of the history files, so that two judges at once do not share them

	workDir      string        // the folder in which the command runs; "" means the current one
	startTimeout time.Duration // how long the first start may take; see program.Config
	printJSON    bool          // go on after a failure, and print a grade.Sheet instead of a line for each test
	failFast     bool          // end the test rules with the first rule that it finds broken

	part  string    // tested after the last stage; "" means none
	tasks taskRange // the only tasks of the part to test; zero means everything

	lastRules stageTask // the test rules ends with this task; zero means with the stage

	challenge     string // tested after the last stage; "" means none
	referencePath string // the program that a challenge compares the store with; "" means that the host makes it

	anyRaft    bool // run the tests for a Raft that was not written along the pages
	messageMap mapping.Map

	typedCommand string // the verb judge-N and its variables but ONLY, MAP and the seeds, if that is what the reader typed

	simulatorScript string // builds the simulator and runs the store in it; "" means that the store cannot be simulated

	host           Host
	out            io.Writer // receives the verdicts
	outputDir      string    // holds the histories and the files of the runs; "" means that cmdline.Output decides
	harnessProgram string    // the program whose verb client the judge starts; "" means this one
}

// outputPath returns where a file or folder that the judge makes belongs.
func (t *options) outputPath(name string) string {
	if t.outputDir == "" {
		return cmdline.Output(name)
	}
	return filepath.Join(t.outputDir, name)
}

// Host says what the judge can expect of the program that it is part of. The zero value is for the harness.
type Host struct {
	Stage08 func(ctx context.Context, file string) error // writes the program of stage 08; nil means that it is compiled from the clone
	Harness string                                       // the command that has all the harness's verbs; "" means this program
}

// Try is the verb try.
func (h Host) Try(ctx context.Context, args []string) (int, error) {
	t := options{host: h, out: os.Stdout}
	return t.try(ctx, args)
}

// try reads the flags into t and does what they say.
func (t *options) try(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("try", `Judges a store of your own, in any language:

  go run ./harness try -- python3 main.py

The program is started with PORT and DIR in its environment. It must listen on PORT
and keep its files in DIR; docs/protocol.md lists the requests that it must answer.
The judge tests one level after another and stops at the first broken guarantee.

With -stage N it tests stages 1 to N, and then shows the failure that
leads to the next stage. That failure does not count: the exit status is 0.
With -part it tests that part, and then all stages.
With -challenge it tests the challenge, and then all stages.
With -raft it tests what stages 05 to 07 demand of Raft itself: see docs/your-own-raft.md.`)
	fs.BoolVar(&t.anyRaft, "raft", false, "judge a Raft that was not written along the stages")
	fs.Func("map", "read the nodes' messages with these `settings`, such as PrevLogIndex=PrevIndex,nodes-from=0", func(text string) (err error) {
		t.messageMap, err = mapping.Parse(text)
		return err
	})
	fs.StringVar(&t.typedCommand, "typed", "", "for judge-N: begin the lines that repeat a test with this `command`")
	fs.StringVar(&t.simulatorScript, "simulator", "", "for judge-N: if a test needs a power failure that this machine cannot give, run this `script`")
	fs.StringVar(&t.part, "part", "", "test the part `NAME`, and all stages: "+course.ListParts())
	fs.StringVar(&t.challenge, "challenge", "", "test the challenge `NAME`, and all stages: "+course.ListChallenges())
	fs.StringVar(&t.referencePath, "beside", "", "compare the figures of a challenge with this `program`; the default is our stage 08")
	fs.IntVar(&t.level, "level", 0, "stop after this `level`")
	cmdline.StageVar(fs, &t.step, "test stages 1 to `N`, then show what still breaks")
	fs.BoolVar(&t.cluster, "cluster", false, "start three nodes, which find each other through ID and PEERS")
	fs.StringVar(&t.onlyScenario, "scenario", "", "run only this test, or the rules up to a task such as 07.2; with -part, also a task such as 3, or tasks such as 1-6")
	fs.Uint64Var(&t.seed, "seed", 1, "the seed that decides workloads and faults")
	fs.Uint64Var(&t.seedCount, "seeds", 1, "try `N` seeds, beginning with -seed, and stop at the first that breaks a guarantee")
	fs.StringVar(&t.dataDir, "dir", "", "put DIR below this `folder`, such as a volume of a container; the default is the current folder")
	fs.StringVar(&t.workDir, "in", "", "run the command in this `folder`")
	fs.DurationVar(&t.startTimeout, "start", 10*time.Minute, "how long the store may take to compile and listen; without this flag, the judge gives up on an idle one sooner")
	fs.BoolVar(&t.printJSON, "json", false, "continue after a failure, and print the verdicts and points as one line of JSON")
	fs.BoolVar(&t.failFast, "failfast", false, "end the test rules as soon as any rule is broken, and print only that one")
	watch := fs.Bool("watch", false, "try again whenever you change a file in this folder, or one that the command names")
	fs.StringVar(&t.lang, "lang", "", "give hints for `LANGUAGE`: "+strings.Join(languages(), ", ")+"; the default is guessed from the command")
	onlySyncMethod := fs.Bool("sight", false, "judge nothing, and print how this machine finds a missing sync: power, cache or blind")
	if err := cmdline.ParseFlags(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	if *onlySyncMethod {
		return t.printSyncDetection()
	}
	t.command = fs.Args()
	t.seedChosen = isGiven(fs, "seed") || isGiven(fs, "seeds")
	if err := cmp.Or(checkStage(fs, t.step), t.checkSeeds()); err != nil {
		return cmdline.ExitUsage, err
	}
	if err := t.check(); err != nil {
		return cmdline.ExitUsage, err
	}
	if !isGiven(fs, "start") {
		t.startTimeout = 0
	}
	if *watch {
		return rerunOnChange(ctx, t.out, t.storeCommand().InFolder(t.command), func() (int, error) { return t.runSeeds(ctx, (*options).run) })
	}
	return t.runSeeds(ctx, (*options).run)
}

// printSyncDetection prints, as one word, how this machine finds a missing sync.
func (t *options) printSyncDetection() (int, error) {
	if err := program.CheckFolder("-dir", t.dataDir); err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Fprintln(t.out, t.syncMethod())
	return cmdline.ExitOK, nil
}

// syncMethod returns how this machine finds a missing sync in the store's files.
func (t *options) syncMethod() syncprobe.Method {
	best, _ := syncprobe.In(cmp.Or(t.dataDir, ".")) // the test about the disk says why there is no better way
	return best
}

// isGiven reports whether the command line has set a flag.
func isGiven(fs *flag.FlagSet, name string) (given bool) {
	fs.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	return given
}

// checkStage refuses a -stage that names no stage.
func checkStage(fs *flag.FlagSet, stage int) error {
	if isGiven(fs, "stage") && (stage < 1 || stage > stages.Last) {
		return fmt.Errorf("-stage %d: the stages are 1 to %d", stage, stages.Last)
	}
	return nil
}

// check refuses arguments that make no sense, before anything is started.
func (t *options) check() error {
	if err := t.storeCommand().Check("try -- python3 main.py"); err != nil {
		return err
	}
	if t.lang == "" {
		t.lang = guessLanguage(slices.Concat(t.command, strings.Fields(t.storeCommand().Script())))
	} else if !slices.Contains(languages(), t.lang) {
		return fmt.Errorf("-lang %q: choose from %s", t.lang, strings.Join(languages(), ", "))
	}
	return t.checkTests()
}

func (t *options) storeCommand() program.Command {
	return program.Command{Words: t.command, Dir: t.workDir}
}

// checkTests refuses flags that choose no tests, or with which none can be run.
func (t *options) checkTests() error {
	if err := program.CheckFolder("-dir", t.dataDir); err != nil {
		return err
	}
	if t.startTimeout <= 0 {
		return fmt.Errorf("-start %v: must be positive", t.startTimeout)
	}
	if err := cmp.Or(t.checkAnyRaft(), t.checkChallenge(), t.checkPart(), t.checkStageTask()); err != nil {
		return err
	}
	if t.printJSON && (t.tasks != taskRange{} || t.lastRules != stageTask{}) {
		return errors.New("-json gives the verdict on everything, or on one test: name a test, and not a task")
	}
	if t.step > 0 && (t.cluster || t.level != 0) {
		return errors.New("-stage chooses the tests and the number of nodes by itself: leave out -level and -cluster")
	}
	if t.level < 0 || t.level > len(stages.Levels(t.cluster)) {
		return fmt.Errorf("-level %d: there are %d levels", t.level, len(stages.Levels(t.cluster)))
	}
	names := slicesx.Map(t.allTests(0), func(test placedTest) string { return test.Name })
	if t.onlyScenario != "" && !slices.Contains(names, t.onlyScenario) {
		return fmt.Errorf("-scenario %q: choose from %s", t.onlyScenario, strings.Join(names, ", "))
	}
	return nil
}

// RelaxTimers calls timerslack.Restart if args begin with a verb that judges. Call it first in main.
func RelaxTimers(args []string) {
	if len(args) > 0 && (args[0] == "try" || strings.HasPrefix(args[0], "judge-")) {
		timerslack.Restart()
	}
}

// run runs the tests and returns the exit status for the worst verdict.
func (t *options) run(ctx context.Context) (int, error) {
	gctune.CollectLess(300)
	command, err := t.storeCommand().Prepare()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	self, err := os.Executable()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	dir, leave, err := real.Claim(t.outputPath("yours"))
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer leave()
	if t.historyPrefix = "yours"; filepath.Base(dir) != "1" {
		t.historyPrefix += "-" + filepath.Base(dir)
	}
	if t.dataDir != "" {
		dir, leave, err = real.Claim(filepath.Join(t.dataDir, ".build", "stores")) // other folders may share it
		if err != nil {
			return cmdline.ExitUsage, err
		}
		defer leave()
	}
	dir, err = filepath.Abs(dir)
	if err := errors.Join(err, os.RemoveAll(filepath.Join(dir, "runs"))); err != nil { // left over from last time
		return cmdline.ExitUsage, err
	}
	done := progress.During("building the store to compare with")
	reference, err := t.referenceProgram(ctx, dir)
	done()
	if err != nil {
		return cmdline.ExitUsage, err
	}
	tests := t.byUrgency(t.tests())
	if err := admission.CheckThreads(mostNodes(tests)); err != nil {
		return cmdline.ExitUsage, err
	}
	tests[0].exclusive = true // its start may compile the store
	bar := progress.New(len(tests))
	defer bar.Clear()
	defer bar.Narrate(os.Stderr)()
	j := &judgeRun{options: t, progressBar: bar}
	j.runner = stages.Store{
		Command: command, FirstStart: t.startTimeout, Beside: reference, FailFast: t.failFast, AnyRaft: t.anyRaft, Map: t.messageMap,
		Client: []string{cmp.Or(t.harnessProgram, self), "client"}, Dir: filepath.Join(dir, "runs"), Tell: j.showWaiting,
	}.NewRunner()
	if t.printJSON {
		return j.printSheet(ctx, tests)
	}
	return j.runTests(ctx, tests)
}

// placedTest is a test and its place among the levels.
type placedTest struct {
	stages.Test
	level         int    // the number of its level
	heading       string // printed above it, unless the previous test has the same
	exclusive     bool   // no other test may run at the same time
	failsByDesign bool   // its failure is the reason for the next stage
	urgency       urgency
}

// allTests returns the tests up to level top, in order. 0 means all levels.
func (t *options) allTests(top int) (all []placedTest) {
	levels := stages.Levels(t.cluster)
	var next []stages.Test
	if t.step > 0 {
		levels, next = stages.UpTo(t.step)
	}
	if t.anyRaft {
		levels = stages.AnyRaft()
	}
	levels = append(levels, t.laterLevels()...)
	if top > 0 {
		levels = levels[:top]
	}
	for i, level := range levels {
		heading := fmt.Sprintf("%d. %s", i+1, level.Name)
		if t.part != "" && i >= stages.Last { // it has a name, and no number
			heading = level.Name
		}
		for _, s := range level.Tests {
			all = append(all, placedTest{Test: s, level: i + 1, heading: heading, exclusive: t.runsAlone(s, i+1)})
		}
	}
	omitsPlanned := t.printJSON || t.seedCount > 1 // a planned failure earns no point, and would look like a red seed
	if omitsPlanned && t.onlyScenario == "" {
		return all
	}
	for _, s := range next {
		all = append(all, placedTest{Test: s, level: t.step + 1, heading: "What still breaks", exclusive: t.runsAlone(s, t.step+1), failsByDesign: true})
	}
	return all
}

// runsAlone reports whether no other test may run beside one of a level. The tests of the stages and the parts
// mostly wait, and so they run side by side. The measurements of a challenge need the whole machine.
func (t *options) runsAlone(test stages.Test, level int) bool {
	isStage := t.anyRaft || t.step > 0 && level <= stages.Last
	return test.Traits.RunsAlone || !isStage && test.Kind != stages.Script
}

// tests returns the tests that the flags select.
func (t *options) tests() []placedTest {
	if t.tasks != (taskRange{}) {
		return t.testsOfTasks()
	}
	if t.onlyScenario == "" {
		return t.allTests(t.level)
	}
	for _, test := range t.allTests(0) {
		if test.Name == t.onlyScenario {
			return t.withFirstTest(placedTest{Test: t.upToTask(test.Test), level: test.level, exclusive: true})
		}
	}
	return nil
}
