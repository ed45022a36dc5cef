// Package tool begins, judges and leaves an exercise.
//
// It is the program behind make exercise-N, make try and their kin. It imports no package that an
// exercise changes, so that breaking a step cannot break the tool.
package tool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"zeyrho/harness/exercise"
	"zeyrho/harness/zoo"
)

const usage = `usage: go run ./exercises [list | 4.2 | hunt-1.15 | try | watch | hint | rescue | solution | leave]
Without an argument it lists the exercises and the numbers of all hunts; exercises/README.md explains how they work`

// Main runs the verb that the command line names and returns the exit status.
func Main() int {
	os.Unsetenv("FULL") // it would lengthen a step's tests, and a verdict must not depend on that
	err := run(os.Args[1:])
	if _, said := errors.AsType[*exec.ExitError](err); err != nil && !said { // the harness has already explained, and said it best
		fmt.Fprintln(os.Stderr, err)
	}
	if err != nil {
		return 1
	}
	return 0
}

func run(args []string) error {
	if len(args) == 0 {
		err := list()
		fmt.Printf("\nThese are the numbers of all hunts:\n%s\n", hunts())
		return err
	}
	if len(args) == 1 && args[0] == "list" {
		return list()
	}
	if args[0] == "grade" {
		return grade(args[1:])
	}
	if len(args) > 1 || strings.HasPrefix(args[0], "-") {
		return errors.New(usage)
	}
	branch, err := checkedOut()
	if err != nil {
		return err
	}
	id, here := strings.CutPrefix(branch, branches)
	do := map[string]func(exercise.Exercise) error{"try": try, "watch": watch, "hint": hint, "rescue": rescue, "solution": solution, "leave": leave}[args[0]]
	if do == nil {
		id, here = args[0], true
		do = func(e exercise.Exercise) error { return begin(e, branch) }
	}
	if !here {
		return fmt.Errorf("you are on the branch %s, which is not an exercise. make exercises lists them, and make exercise-4.2 begins or continues one", branch)
	}
	e, err := exercise.Find(".", id)
	if err != nil {
		return fmt.Errorf("%w%s", err, choices(id))
	}
	return do(e)
}

// choices returns lines that show what somebody who asked for id may have meant, or "".
func choices(id string) (text string) {
	if strings.HasPrefix(id, "hunt-") {
		return "\nThe hunts have these numbers:\n" + hunts()
	}
	step, _, _ := strings.Cut(strings.TrimPrefix(id, "0"), ".")
	all, _ := exercise.All(".") // Find has reported any error
	for _, e := range all {
		if strings.HasPrefix(e.ID, step+".") {
			text += fmt.Sprintf("\n  make exercise-%s   %s", e.ID, e.Title)
		}
	}
	if text == "" {
		return ""
	}
	return fmt.Sprintf("\nStep %s has these:%s", step, text)
}

// list prints the exercises, the hunts on offer, and any other hunt that has been begun.
func list() error {
	all, err := exercise.All(".")
	marks, unknown := progress()
	if unknown != nil {
		fmt.Fprintln(os.Stderr, "The list lacks the marks for what you have begun or solved. Git says:", unknown)
	}
	for _, e := range all {
		if e.Dir != "" || marks[e.ID] != "" && !isOffered(e.ID) {
			fmt.Printf("%1s %-9s %-46s %d minutes\n", marks[e.ID], e.ID, e.Title, e.Minutes)
		}
	}
	fmt.Print("\nHunts: a store has a bug that nobody names, and a run shows it.\n\n")
	for _, h := range offered {
		fmt.Printf("%1s %-9s %-46s %s\n", marks[h.id], h.id, h.symptom, h.difficulty)
	}
	fmt.Println("\n… begun   ✓ solved   make exercise-4.2 or make hunt-1.17 begins or continues one.")
	return err
}

func begin(e exercise.Exercise, from string) error {
	if err := enter(e, from); err != nil {
		return err
	}
	fmt.Printf("%s %s (%d minutes)\n\n", e.ID, title(e), minutes(e))
	if e.Bug != nil {
		fmt.Printf("  find   the bug in %s\n", stepOf(e.Bug))
	}
	if e.Dir != "" {
		fmt.Printf("  read   exercises/%s/README.md\n", e.Dir)
	}
	for _, file := range e.Writes {
		fmt.Printf("  write  %s/%s, all of it\n", e.Package, file)
	}
	// The comment may be gone by now, but the exercise's first commit has it.
	functions, _ := sh(`git grep -h -A99 "EXERCISE $1:" "HEAD^{/^begun: $1}" -- "$2" |
		sed -nE '/EXERCISE/,/^func/ s/^(func (\([^)]*\) )?[^(]*\().*/\1/p' |
		while read -r function; do git grep -nF "$function" -- "$2"; done | sed 's/ {.*//'`, e.ID, e.Package)
	for function := range strings.Lines(functions) {
		fmt.Printf("  write  %s\n", strings.TrimSpace(function))
	}
	verbs := "hint, solution and leave"
	if e.Bug == nil { // a hunt has no tests to watch
		verbs = "watch, " + verbs
	}
	fmt.Println("  type   make try, which shows what is wrong; see also make", verbs)
	return nil
}

// try judges the work by the tests and, once they pass, by the harness, which shows what the code
// does to a store. The first time, it shows the harm even if the tests fail, since that is the
// point of the exercise.
func try(e exercise.Exercise) error {
	first := untouched(e)
	base, err := baseOf(e.ID)
	if err != nil {
		return err
	}
	if wrong := withoutPrints(func() error { return judgeWork(e, base, first) }); wrong != nil {
		return wrong
	}
	changed, err := changedTests(e, base)
	if err != nil {
		return err
	}
	if changed != nil {
		return fmt.Errorf("\nnot yet: in these files, tests are missing or have changed: %s\nMove your additions to another file and get ours back:  git restore --source=%.12s -- %[1]s", strings.Join(changed, " "), base)
	}
	now, err := sh("git branch --show-current")
	if err != nil {
		return err
	}
	if now != branches+e.ID {
		return fmt.Errorf("\nyou switched to the branch %s in the meantime, so nothing was saved. Go back with make exercise-%s and try again", now, e.ID)
	}
	if e.Bug != nil {
		fmt.Print(lesson(e))
	}
	fmt.Println("\n✓ Solved. make solution shows ours, and make leave goes back.")
	if err := save("solved: "+e.ID, true); err != nil {
		return err
	}
	extra(e)
	return nil
}

// judgeWork returns what is wrong with the work.
func judgeWork(e exercise.Exercise, base string, isFirst bool) error {
	if e.Bug != nil {
		return tryHunt(e, base)
	}
	wrong := testAndAdvise(e)
	switch {
	case wrong == nil:
		fmt.Println("The tests pass.")
		return play(os.Stdout, e.Cell)
	case isFirst && e.Climb == nil && !errors.Is(wrong, errBuild):
		return withHarm(e, wrong)
	}
	return wrong
}

// testAndAdvise runs all tests that count. If they pass, it prints what the others advise.
func testAndAdvise(e exercise.Exercise) error {
	base, err := baseOf(e.ID)
	if err != nil {
		return err
	}
	e = withLaterTestsAsAdvice(e, ".", "HEAD", base)
	wrong := tests(e, true)
	if wrong == nil {
		fmt.Print(advice(e))
	}
	return wrong
}

// withoutPrints runs judge while the learner's prints go to files, and says where those are.
func withoutPrints(judge func() error) error {
	end, err := exercise.DivertPrints(".", os.Args[1])
	if err != nil {
		return err
	}
	wrong := judge()
	fmt.Print(end())
	return wrong
}

// withHarm puts the exercise's story in place of a failed test's output. If there is no story, it shows the
// harness's run instead. If the story ends well, the answer is nearly right, and the test says best what it lacks.
func withHarm(e exercise.Exercise, wrong error) error {
	story, err := e.Harm(context.Background(), ".")
	f, isTest := errors.AsType[failure](wrong)
	if story == "" && e.Story != "" && isTest {
		return errors.Join(err, wrong)
	}
	if story == "" || !isTest {
		showHarm(e.Cell)
		return errors.Join(err, wrong)
	}
	fmt.Printf("This is what the code does to its clients:\n\n%s", story)
	f.output = ""
	return f
}

// showHarm shows what an answer that has failed a test does to a store. A run that finds nothing
// is not shown, because its ✓ would pass for the verdict.
func showHarm(c zoo.Cell) {
	var story strings.Builder
	if _, harmed := errors.AsType[*exec.ExitError](play(&story, c)); harmed {
		fmt.Print(story.String())
	}
}

// play runs a cell with our harness and your steps.
func play(out io.Writer, c zoo.Cell) error {
	if c.Scenario == "" {
		return nil
	}
	judge, err := harness()
	if err == nil {
		fmt.Fprintf(os.Stderr, "Building your step, and running the scenario %s.\n", c.Scenario)
		err = show(out, judge, runOf(c)...)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 2 {
		return errors.New("inconclusive: this run says nothing about your answer. Is the machine busy, or the store very slow? Type make try again")
	}
	return err
}

// runOf returns the arguments with which the harness runs a cell.
func runOf(c zoo.Cell) []string {
	return []string{"run", "-scenario", c.Scenario, "-steps", c.Column, "-world", c.World, "-seeds", strconv.Itoa(c.Seeds), "-brief"}
}

// harness returns the path of the judging program. It is built once, not after every change to a
// step. It builds the stores that it starts, and the steps compiled into it play no part in
// judging.
func harness() (string, error) {
	tree, err := sh("git rev-parse HEAD:harness")
	if err != nil {
		return "", err
	}
	program := fmt.Sprintf(".build/judge-%.12s", tree)
	if _, missing := os.Stat(program); missing == nil {
		return program, nil
	}
	fmt.Fprintln(os.Stderr, "Building the harness, which takes a while the first time.")
	_, err = sh(`rm -f .build/judge-*; go build -ldflags "-s -w" -o "$1" ./harness`, program)
	return program, err
}

// watch judges the work by its tests whenever a file of their package has changed.
func watch(e exercise.Exercise) error {
	if e.Bug != nil {
		return errors.New("a hunt has no tests to watch: type make try")
	}
	for before := ""; ; time.Sleep(300 * time.Millisecond) {
		if now, _ := sh(`cksum "$1"/*.go`, e.Package); now != before {
			before = now
			clearScreen()
			fmt.Printf("%s %s\n\n", e.ID, e.Title)
			wrong := withoutPrints(func() error { return testAndAdvise(e) })
			fmt.Println(cmp.Or(wrong, errors.New("✓ all tests that count pass. Now type make try: the harness has the last word")))
			if wrong == nil {
				extra(e)
			}
			fmt.Println("\nWaiting until you save a file. Ctrl-C ends this.")
		}
	}
}

// clearScreen removes the previous result from a terminal. A file or a pipe gets every result.
func clearScreen() {
	if info, err := os.Stdout.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		fmt.Print("\x1b[H\x1b[2J")
	}
}

// untouched reports whether this is the first action on an exercise. It returns true only once.
func untouched(e exercise.Exercise) bool {
	first := recall(e, "hints") == ""
	if first {
		remember(e, "hints", 0)
	}
	return first
}

// solution shows the step's own answer as a diff against your code.
func solution(e exercise.Exercise) error {
	if untouched(e) {
		fmt.Println("This shows the answer, and you have not tried yet: make try and make hint come first. To see it all the same, type make solution again.")
		return nil
	}
	base, err := baseOf(e.ID)
	if err != nil {
		return err
	}
	if _, differs := sh(`git diff --no-ext-diff --quiet "$1" -- "$2" ":!*_test.go"`, base, workFolder(e)); differs == nil {
		fmt.Println("There is nothing to compare: what you have is what we have.")
	} else if err := show(os.Stdout, "git", "--no-pager", "diff", "--no-ext-diff", "-R", base, "--", workFolder(e), ":!*_test.go"); err != nil {
		return err
	}
	if e.Bug != nil {
		fmt.Println("\nThe bug was this:", e.Bug.Title)
	}
	if e.Dir != "" {
		fmt.Printf("\nWhy it is right, and some wrong answers: solutions/%s/README.md\n", e.Dir)
	}
	return nil
}

func leave(e exercise.Exercise) error {
	home, err := putAside(e.ID)
	if err != nil {
		return err
	}
	return goTo(home)
}

// show runs a command and prints it to out. Ctrl-C first ends the command, which may have to clean up,
// and then the tool.
func show(out io.Writer, name string, args ...string) error {
	fmt.Fprintf(out, "\n$ %s %s\n", name, strings.Join(args, " "))
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	cmd := exec.Command(name, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, out, os.Stderr
	err := cmd.Run()
	if signal.Stop(interrupts); len(interrupts) > 0 {
		fmt.Fprintln(os.Stderr, "\ninterrupted: your work is as it was")
		_ = syscall.Kill(os.Getpid(), syscall.SIGINT) // nobody catches it now
		select {}
	}
	return err
}
