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
		{"step", "show what one step fixed, and what still breaks", steptest.Run},
		{"run", "run one scenario and print its trace", runRun},
		{"try", "judge a store of your own, in any language", judge.Host{}.Try},
		{"grade", "judge the stores of a class, and give points", judge.Grade},
		{"problems", "print a sheet of three problems on a chapter", problems.Print},
		{"mark", "mark the answers on sheets of problems", problems.Mark},
		{"launch", "start the nodes of your own store for a part, to try them by hand", launch.Run},
		{"replay", "run a cell again by its seed", runReplay},
		{"shrink", "cut a run that fails down to what is needed to fail", runShrink},
		{"search", "try everything that can happen to a small cluster", runSearch},
		{"explore", "run concurrent programs on step 02 in every order", runExplore},
		{"crash", "cut the power of step 04 at every moment, or let its disk fail", runCrash},
		{"judge", "judge a recorded history again", runJudge},
		{"view", "turn a recorded history into a web page", runView},
		{"mutants", "plant known bugs and see that each is caught", runMutants},
		{"bench", "measure the steps side by side with bare alternatives", runBench},
		{"play", "make a page in which you can break nodes yourself", runPlay},
		{"site", "write the generated parts of the site", runSite},
		{"list", "list the scenarios, what they test and what is expected", runList},
		{"client", "", judge.Client}, // started by try
	}
}

// Run runs the harness's verb that args name and returns the exit status.
func Run(ctx context.Context, args []string) int {
	p := program{
		name:    "harness",
		about:   "The harness breaks things on purpose and checks what the steps guarantee.",
		command: "go run ./harness",
		verbs:   verbs(),
		notes: `(go run prints that status but itself exits with 1: scripts should build the
harness, go build -o .build/harness ./harness, and run that.)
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
	fmt.Fprintf(os.Stderr, "%s: no command %q\n\n", p.name, args[0])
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

Each command lists its flags with -h. The exit status is 0 if everything came
out as expected, 1 if a guarantee was broken (or a planned failure did not
show), 2 if a run was inconclusive, 3 if the command line makes no sense or
asks for nothing that could be run, and 130 if ctrl-C interrupted it.
` + p.notes
}
