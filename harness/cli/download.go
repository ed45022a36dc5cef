package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"

	"zeyrho/harness/lab/problems"
	"zeyrho/harness/rig/cmdline"
)

// Download is zeyrho, the program that people download. It needs neither Go nor the sources.
type Download struct {
	Steps []Step
	Files fs.FS // has a folder bundle, which harness/scripts/dist.sh fills
}

// welcome is the help for a newcomer. It must fit one screen.
const welcome = `  new python  create a store in this folder; also javascript, java, rust and go
  judge-N     test it against stages 1 to N (up to 8); ONLY=kill runs one test
  protocol N  print what it must do in stage N
  judge-raft  test an existing Raft implementation
  play -open  open a page where you kill nodes and watch what breaks
  run-7       start our cluster and open its shell (ctrl-D exits)
  help-all    list every command

New here? Type %[1]s new python, then %[1]s judge-1.
The course is in the same archive as this program: open docs/index.html.
Where a page says make, type %[1]s. For help on a command, add -h.
`

// Run runs the verb that args name and returns the exit status.
func (d Download) Run(args []string) int {
	args = verbFirst(args)
	if status, ran := d.runStep(args); ran {
		return status
	}
	ctx, stop := cmdline.UntilInterrupted()
	defer stop()
	p := program{
		name:    "zeyrho",
		about:   "Build your own key-value store, in any language, and Zeyrho will test it.",
		command: cmdline.Harness(),
		verbs:   d.verbs(),
		welcome: fmt.Sprintf(welcome, cmdline.Harness()),
		notes: fmt.Sprintf(`
Where a page says make, type %[1]s.
The simulator, the matrix, the bug zoo and the exercises need the sources and Go.
`, cmdline.Harness()),
	}
	if v, ok := d.makeVerb(args); ok {
		p.verbs = append(p.verbs, v)
	}
	return p.run(ctx, args)
}

// verbs returns the download's own verbs, and then the rest of the harness's.
func (d Download) verbs() []verb {
	all := []verb{
		{"new", "create your own store; new python FROM=4 starts from our stage 04", d.runNew},
		{"judge-N", "test your store against stages 1 to N; ONLY=kill runs one test", d.judgeStage("N")},
		{"judge-raft", "test an existing Raft implementation", d.judgeStage("raft")},
	}
	all = append(all, d.partVerbs()...)
	all = append(all, []verb{
		{"protocol", "print what your store must do; protocol 5 is for stage 05", d.runProtocol},
		{"problems-N", "print three problems on chapter N; SEED=alice varies the numbers", printProblems("N")},
		{"mark", "mark the answers on sheets of problems", markSheets},
		{"problems", "", problems.Print},
		{"run-N", "start our step N and open its shell", d.refuseStep("run", "N")},
		{"fresh-N", "delete step N's data, then start it", d.refuseStep("fresh", "N")},
		{"run", "run 7 is like run-7, but also takes the step's flags", d.runWithoutStep},
		{"try", "test your own store, in any language", d.runTry},
		{"play", "write the playground, a web page where you crash nodes yourself", d.runPlay},
		{"version", "print the version", d.runVersion},
		{"doctor", "check your tools, and whether power failures can be simulated", runDoctor},
		{"scratch", "", refuse("make scratch needs the sources and Go. To create a store without them: %s new python\nAdd FROM=4 to start from our stage 04.", cmdline.Harness())},
	}...)
	for _, name := range []string{"matrix", "replay", "shrink", "search", "explore", "crash", "mutants", "bench", "site"} {
		all = append(all, verb{name, "", needsSources("go run ./harness " + name)})
	}
	for _, name := range []string{"exercises", "hint", "solution", "leave", "break", "powercut", "test", "docs"} {
		all = append(all, verb{name, "", needsSources("make " + name)})
	}
	for _, v := range verbs() {
		if !slices.ContainsFunc(all, func(own verb) bool { return own.name == v.name }) {
			all = append(all, v)
		}
	}
	return all
}

// needsSources returns a verb that only says how to get to command.
func needsSources(command string) cmdline.Verb {
	return refuse(`this command needs the sources and Go.
Install Go (https://go.dev/dl/), clone the repository that this program was
released from, go into it, and type:

  %s`, command)
}

// file returns a file that make dist has built in.
func (d Download) file(name string) ([]byte, error) {
	text, err := fs.ReadFile(d.Files, path.Join("bundle", name))
	if err != nil {
		return nil, fmt.Errorf("this program was built without the file %q: build it with make dist", name)
	}
	return text, nil
}

func (d Download) runVersion(_ context.Context, args []string) (int, error) {
	if err := cmdline.Parse(cmdline.Flags("version", "Prints the version, the platform, and the Go version that built it."), args); err != nil {
		return cmdline.ExitUsage, err
	}
	version, err := d.file("version")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Printf("zeyrho %s %s/%s %s\n", strings.TrimSpace(string(version)), runtime.GOOS, runtime.GOARCH, runtime.Version())
	return cmdline.ExitOK, nil
}

// writeStage08 writes the program of stage 08, and needs no Go.
func (d Download) writeStage08(_ context.Context, file string) error {
	program, err := d.file("stage-08")
	if err != nil {
		return err
	}
	return os.WriteFile(file, program, 0o755)
}

// runTry is try. Its help also says how to read the protocol without the sources.
func (d Download) runTry(ctx context.Context, args []string) (int, error) {
	status, err := d.host().Try(ctx, args)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Printf("\nTo read the protocol: %s protocol\n", cmdline.Harness())
	}
	return status, err
}
