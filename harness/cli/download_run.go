package cli

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/lab/fresh"
	"zeyrho/harness/rig/cmdline"
)

// Step is a step that is built into the download.
type Step struct {
	Name  string // its folder's name, such as 07-failover
	Short string // what it is, in a line
	Run   func(name string, args []string) int
}

// step finds a step by its number or its name: 7, 07 or 07-failover.
func (d Download) step(word string) (Step, bool) {
	for _, s := range d.Steps {
		if word == s.Name || word == s.Name[:2] || word == s.Name[1:2] {
			return s, true
		}
	}
	return Step{}, false
}

// runStep runs a step if args ask for one, as run 7, run-7 or fresh-7. Signals and the exit status
// are the step's own.
func (d Download) runStep(args []string) (status int, ran bool) {
	if len(args) > 1 && args[0] == "run" {
		if step, ok := d.step(args[1]); ok {
			return step.Run(cmdline.Harness()+" run "+args[1], args[2:]), true
		}
	}
	if len(args) == 0 || cmdline.AsksForHelp(args) {
		return 0, false
	}
	kind, which, _ := strings.Cut(args[0], "-")
	step, ok := d.step(which)
	if !ok || kind != "run" && kind != "fresh" {
		return 0, false
	}
	values, err := cmdline.Variables(args[1:], "GROUP", "ACKS")
	group, acks := values["GROUP"], values["ACKS"]
	if err == nil {
		err = fresh.CheckGroup(step.Name[:2], group)
	}
	if err == nil && kind == "fresh" {
		err = fresh.Remove(step.Name[:2], group, acks, os.Stdout)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "zeyrho %s: %v\n", args[0], err)
		return cmdline.ExitUsage, true
	}
	flags := slices.Concat(cmdline.Optional("-group", group), cmdline.Optional("-acks", acks))
	os.Args = slices.Concat(os.Args[:1], []string{"run", which}, flags) // a cluster starts its nodes with these words
	return step.Run(cmdline.Harness()+" run "+which, flags), true
}

// refuseStep returns the verb for a run-N or a fresh-N that names no step or asks for help.
func (d Download) refuseStep(kind, which string) cmdline.Verb {
	help := fmt.Sprintf(`usage: %[1]s %[2]s-N [GROUP=a] [ACKS=async]

run-N starts our step N and opens its shell. Type help there; ctrl-D exits.
fresh-N first deletes the step's data, or only one group's if you name it.
In step 5, ACKS=async lets the leader acknowledge a write without waiting for a follower.
In step 8, GROUP=a and GROUP=b each start one of two groups of nodes.
%[3]s

To give a step flags, leave out the dash: %[1]s run 7 -h
`, cmdline.Harness(), kind, d.stepList())
	return withHelp(help, refuse("there is no step %q. Type %s-1 to %[2]s-8:\n%s\n\nFor your own store, name a part after run-: %s", which, kind, d.stepList(), course.ListParts()))
}

func (d Download) stepList() string {
	var list strings.Builder
	for _, s := range d.Steps {
		fmt.Fprintf(&list, "\n  %s  %-12s  %s", s.Name[1:2], s.Name[3:], s.Short)
	}
	return list.String()
}

// runWithoutStep answers a run that does not name a step.
func (d Download) runWithoutStep(ctx context.Context, args []string) (int, error) {
	switch {
	case len(args) == 0:
		return cmdline.ExitUsage, fmt.Errorf("which step? Name it, as in %s run 7\n%s", cmdline.Harness(), d.stepList())
	case cmdline.AsksForHelp(args[:1]):
		fmt.Printf(`usage: %[1]s run N [flags]

Starts step N and opens its shell. Type help there; ctrl-D exits.
%[2]s

Each step has flags of its own: %[1]s run 7 -h
`, cmdline.Harness(), d.stepList())
		return cmdline.ExitOK, flag.ErrHelp
	case slices.Contains(args, "-scenario"): // the harness's verb of the same name
		return needsSources("go run ./harness run")(ctx, args)
	}
	return cmdline.ExitUsage, fmt.Errorf("there is no step %q. The number comes first, then any flags:\n%s", args[0], d.stepList())
}
