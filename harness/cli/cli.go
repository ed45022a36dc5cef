package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"zeyrho/harness/judge"
	"zeyrho/harness/judge/program/launch"
	"zeyrho/harness/lab/problems"
	"zeyrho/harness/matrix/steptest"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// verb is one of the harness's commands.
type verb struct {
	name  string
	short string // what it does, in a line
	run   cmdline.Verb
}

func verbs() []verb {
	return []verb{
		{"matrix", "run every scenario against every step and print the matrix", runMatrix},
		{"step", "test one step: what it fixes, and what still fails", steptest.Run},
		{"run", "run one scenario and print its trace", runRun},
		{"try", "test your own store, in any language", judge.Host{}.Try},
		{"grade", "test and score the stores of a whole class", judge.Grade},
		{"problems", "print a sheet of three problems on a chapter", problems.Print},
		{"mark", "mark the answers on sheets of problems", problems.Mark},
		{"launch", "start your own store's nodes for members or shards, to try by hand", launch.Run},
		{"replay", "rerun a scenario with a given seed", runReplay},
		{"shrink", "minimise a failing run", runShrink},
		{"search", "model-check a small cluster: try every order of events", runSearch},
		{"explore", "try every interleaving of small concurrent programs on step 02", runExplore},
		{"crash", "inject a power failure or disk error into step 04 at every point", runCrash},
		{"judge", "run the checkers on a recorded history", runJudge},
		{"view", "turn a recorded history into a web page", runView},
		{"mutants", "plant known bugs and check that each is caught", runMutants},
		{"bench", "benchmark the steps against minimal baselines", runBench},
		{"play", "build the playground, a web page where you crash nodes yourself", runPlay},
		{"site", "generate the website's sources", runSite},
		{"list", "list the scenarios, what they test and what is expected", runList},
		{"client", "", judge.Client}, // started by try
	}
}

// Run runs the harness's verb that args name and returns the exit status.
func Run(ctx context.Context, args []string) int {
	p := program{
		name:    "harness",
		about:   "The harness injects faults into the steps and checks their guarantees.",
		command: "go run ./harness",
		verbs:   verbs(),
		notes: `go run turns any non-zero status into 1, so a script should run the binary:
go build -o .build/harness ./harness
`,
	}
	return p.run(ctx, args)
}

// program is the harness or the download.
type program struct {
	name    string // begins its error messages
	about   string // the first line of its help
	command string // how to start it
	verbs   []verb
	notes   string // the end of its help
	welcome string // if set, it replaces the help, which is then called help-all
}

func (p program) run(ctx context.Context, args []string) int {
	introduction := cmp.Or(p.welcome, p.listing())
	if len(args) == 0 || args[0] == "-h" || args[0] == "--help" || args[0] == "help" {
		p.help(os.Stdout, introduction)
		return cmdline.ExitOK
	}
	if args[0] == "help-all" {
		p.help(os.Stdout, p.listing())
		return cmdline.ExitOK
	}
	for _, v := range p.verbs {
		if v.name == args[0] {
			status, err := v.run(ctx, args[1:])
			return cmdline.Conclude(ctx, p.name, v.name, status, err)
		}
	}
	fmt.Fprintf(os.Stderr, "%s: unknown command %q\n\n", p.name, args[0])
	p.help(os.Stderr, introduction)
	return cmdline.ExitUsage
}

func (p program) help(w io.Writer, text string) {
	fmt.Fprintf(w, "%s\n\nusage: %s COMMAND [flags]\n\n%s", p.about, p.command, text)
}

// listing returns the whole help: the verbs, the exit statuses and the notes.
func (p program) listing() string {
	listed := slicesx.Filter(p.verbs, func(v verb) bool { return v.short != "" })
	rows := slicesx.Map(listed, func(v verb) string { return "  " + v.name + "\t" + v.short })
	return strings.Join(plain.Align(rows), "\n") + `

Each command lists its flags with -h. The exit status is 0 if all results were
as expected, 1 if a guarantee was violated (or an expected failure did not
occur), 2 if a run was inconclusive, 3 if the command line is invalid or
selects nothing to run, and 130 if ctrl-C interrupted it.
` + p.notes
}
