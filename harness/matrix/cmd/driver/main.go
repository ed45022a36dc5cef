// Driver is the child process in which the matrix runs our steps as libraries: in the simulation and the
// exhaustive searches.
//
// The rest of the harness talks to processes through pipes and sockets. That is too slow for two
// goroutines to meet inside a map, and it cannot reveal who holds on to somebody else's slice. So
// this program links the steps in and drives them from inside. It is a separate program for two
// reasons: the harness rebuilds it with each bug that it plants (go build -overlay), and some of
// the code that it drives takes the whole process down.
//
// The driver writes a history, and the harness judges it.
//
// A reader who works on an exercise waits for this program to build after every change. So two
// build tags leave out the verbs that a run does not need: early keeps only the verbs for steps 01
// to 04, and simulated keeps those plus sim and gateway.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"zeyrho/harness/matrix/engines/crash"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/stacktrace"
)

// Exit statuses.
const (
	exitDone      = 0 // the history, or the report of explore, is complete
	exitViolation = 1 // the driver itself saw a broken promise
	exitTrouble   = 2 // the driver could not do its work
)

// violation is an error that is the store's fault and not the driver's.
type violation struct{ error }

func (v violation) Unwrap() error { return v.error }

func violated(format string, args ...any) error { return violation{fmt.Errorf(format, args...)} }

// writeReport prints a verb's report as JSON. If its verdict is a violation, it returns one that says what broke and why.
func writeReport(out io.Writer, report any, verdict check.Verdict, what, why string) error {
	err := json.NewEncoder(out).Encode(report)
	if err == nil && verdict == check.Violation {
		return violated("%s: %s", what, why)
	}
	return err
}

// need ends a test with a violation unless ok is true.
func need(ok bool, format string, args ...any) {
	if !ok {
		panic(violated(format, args...))
	}
}

// recoverViolation must be deferred. It turns a panic, the store's own or one raised by need, into a
// violation.
func recoverViolation(err *error) {
	switch p := recover().(type) {
	case nil:
	case violation:
		*err = p
	default:
		*err = violated("panic%s: %v", stacktrace.Here(), p)
	}
}

// config holds the flags; see parse.
type config struct {
	seed      uint64
	ops       int
	clients   int
	out       string
	what      string
	narrative bool

	store, dir      string        // goroutines, handles, servant
	connect, groups string        // clients, txns, moment
	lasts           time.Duration // clients, txns
	while           string        // clients, txns
	schedule        string        // explore
	sync            string        // crash
	states          int           // crash
	shrink          bool          // crash, sim
	plan            string        // crash, sim

	column, scenario string // sim, gateway
	seeds            int
	quick, events    bool
	cited            bool
	keepGoing        bool
}

// faultsPending reports whether the scenario that started the driver has faults still to come.
func (c config) faultsPending() bool {
	_, err := os.Stat(c.while)
	return err == nil
}

// verb is one of the driver's commands.
type verb func(config, io.Writer) error

func verbs() map[string]verb {
	all := map[string]verb{
		"model":      runModel,
		"goroutines": runGoroutines,
		"handles":    runHandles,
		"explore":    runExplore,
		"crash":      runCrash,
		"held":       runHeld,
		"pages":      runPages,
		"fill":       runFill,

		// The verbs above run these in separate processes, which may crash.
		"in-goroutines": inGoroutines,
		"in-handles":    inHandles,
		"servant":       runPeer,
	}
	maps.Copy(all, simVerbs)
	maps.Copy(all, clusterVerbs)
	return all
}

func main() {
	limits.Enable()
	os.Exit(run(os.Args[1:]))
}

func run(args []string) int {
	if len(args) == 0 || verbs()[args[0]] == nil {
		fmt.Fprintf(os.Stderr, "driver: name one of the commands %v. Each lists its flags with -h.\n", slices.Sorted(maps.Keys(verbs())))
		return exitTrouble
	}
	c, err := parse(args[0], args[1:])
	if err == nil {
		err = withOutput(c, verbs()[args[0]])
	}
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return exitDone
	}
	fmt.Fprintln(os.Stderr, err)
	if errors.As(err, &violation{}) {
		return exitViolation
	}
	return exitTrouble
}

func parse(name string, args []string) (config, error) {
	var c config
	fs := flag.NewFlagSet("driver "+name, flag.ContinueOnError)
	fs.Uint64Var(&c.seed, "seed", 1, "the seed for everything random")
	fs.IntVar(&c.ops, "ops", 2000, "how many operations, across all clients")
	fs.IntVar(&c.clients, "clients", 8, "how many goroutines")
	fs.StringVar(&c.out, "out", "", "the file for the history; standard output if empty")
	fs.StringVar(&c.store, "store", "locked", "goroutines: map, locked, sharded or mapped")
	fs.StringVar(&c.dir, "dir", "", "the directory for temporary files; if empty, the directory of -out")
	fs.StringVar(&c.connect, "connect", "", "clients, txns, moment: the nodes, URL[,URL...]")
	fs.StringVar(&c.groups, "groups", "", "txns: instead of -connect, the `file` with the map of several groups")
	fs.DurationVar(&c.lasts, "for", 4*time.Second, "clients, txns: how long they keep asking, at most")
	fs.StringVar(&c.while, "while", "", "clients, txns: they keep asking for as long as this `file` exists, even after -ops")
	what := cmp.Or(map[string]string{"crash": "power", "held": "errors", "search": "write", "txns": "transfers", "gateway": "keys"}[name], "locked")
	fs.StringVar(&c.what, "what", what, "explore: locked, sharded, mapped or lost-update; crash: power, errors, rot or lying-sync; held: errors, loop, overload or sharing; search: a world of package search; txns: transfers, lists or both; gateway: keys, lists or transfers, one of those after moving-, or movers")
	fs.StringVar(&c.schedule, "schedule", "", "explore: run only this schedule, given as PROGRAM:SCHEDULE by an earlier report")
	fs.BoolVar(&c.narrative, "story", false, "explore, crash: print what goes wrong as text instead of JSON")

	fs.StringVar(&c.sync, "sync", crash.Batchwise, "crash: when the store syncs: batch, interval or never")
	fs.IntVar(&c.states, "states", 2000, "crash: roughly how many crash states to try")
	fs.BoolVar(&c.shrink, "shrink", false, "crash, sim: cut a plan that fails down to what is needed to fail")
	fs.StringVar(&c.plan, "plan", "", "crash, sim: run only the plan in this file, from an earlier report")

	fs.StringVar(&c.column, "column", "05", "sim, gateway, pages: the step, as a column of the matrix")
	fs.StringVar(&c.scenario, "scenario", "baseline", "sim: what goes wrong")
	fs.IntVar(&c.seeds, "seeds", 1, "sim, gateway: how many seeds to try, beginning with -seed; sim stops at one that breaks a promise")
	fs.BoolVar(&c.quick, "quick", false, "sim: as few seeds as will show the expected result, and none of them twice")
	fs.BoolVar(&c.cited, "cited", false, "sim: if the result is as the scenario expects, write only the operations that show it to -out")
	fs.BoolVar(&c.keepGoing, "keep-going", false, "sim: run on after an invariant has broken, and judge only what clients see")
	fs.BoolVar(&c.events, "events", false, "sim: also record every message and every step of each node; not with -shrink")
	if err := fs.Parse(args); err != nil {
		return c, err
	}
	if c.dir == "" && c.out != "" {
		c.dir = filepath.Dir(c.out)
	}
	switch {
	case fs.NArg() > 0:
		return c, fmt.Errorf("driver %s: unexpected argument %q", name, fs.Arg(0))
	case c.ops < 1 || c.clients < 1:
		return c, fmt.Errorf("driver %s: -ops and -clients must be at least 1", name)
	}
	return c, nil
}

// withOutput runs a verb with the writer that -out asks for.
func withOutput(c config, run verb) error {
	if c.out == "" {
		return run(c, os.Stdout)
	}
	f, err := os.Create(c.out)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	return errors.Join(run(c, f), f.Close())
}

func (c config) header(verb, column string) history.Header {
	return history.Header{Scenario: "driver " + verb, Column: column, World: "real", Seed: c.seed}
}
