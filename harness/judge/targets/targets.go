// Package targets turns judge-N and run-PART, with variables such as MINE and ONLY, into flags.
//
// They are targets of make, and verbs of the download. For both, this package turns them into the
// flags of try and launch. The two differ only in how they find a store that RUN does not name:
// make builds a Go program if there is one (go_store.go), and the download always runs a script (store.go).
package targets

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/judge"
	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/program/launch"
	"zeyrho/harness/rig/cmdline"
)

// Runner runs targets for make or for the download.
type Runner struct {
	Command string // what the reader types before a target: make, or ./zeyrho
	InClone bool   // the current folder is the root of a clone, and Go is installed
	Host    judge.Host
}

// Refusal is the error for a target, or a Go program, that the reader must change before anything can be run.
// Its text is whole sentences.
type Refusal string

func (r Refusal) Error() string { return string(r) }

func refusef(format string, args ...any) error { return Refusal(fmt.Sprintf(format, args...)) }

// simulatorScript builds the simulator, and runs the store in MINE in it.
const simulatorScript = "harness/scripts/sim.sh"

// Judge runs judge-WHICH. args are its variables.
func (r Runner) Judge(ctx context.Context, which string, args []string) (int, error) {
	g, err := r.goalOf(which)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	vars, err := readVariables(args, "ONLY", "MINE", "RUN", "DATA", "MAP", "SEED", "SEEDS")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	seeds, err := seedFlags(vars, args)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	store, err := r.storeFlags(ctx, "judge-"+g.name, g, vars)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	typed := r.Command + " judge-" + g.name + vars.spell("MINE", "RUN", "DATA")
	flags := slices.Concat(g.flags, seeds, []string{"-typed", typed},
		cmdline.Optional("-scenario", vars["ONLY"]), cmdline.Optional("-dir", cmdline.ExpandHome(vars["DATA"])), cmdline.Optional("-map", vars["MAP"]))
	if r.buildsStore(vars) {
		flags = append(flags, "-simulator", simulatorScript)
	}

	if r.buildsStore(vars) && vars["ONLY"] == "" && g.name != anyRaft {
		if err := goStoreOf(vars).runUnitTests(ctx); err != nil {
			return cmdline.ExitUsage, err
		}
	}
	status, err := r.Host.Try(ctx, append(flags, store...))
	if err == nil && status == cmdline.ExitViolation {
		r.printAdvice(g, vars, typed)
	}
	if offer := r.simulatorOffer(g, vars); err == nil && status == cmdline.ExitOK && offer != "" {
		fmt.Println(offer)
	}
	return status, err
}

// simulatorOffer returns what follows a green verdict on a whole Raft in Go, or "". Some mistakes show only in one
// of hundreds of seeds, and sim-N alone tries forty.
func (r Runner) simulatorOffer(g goal, vars variables) string {
	hasElections := g.name == "7" || g.name == "8"
	if !hasElections || !r.buildsStore(vars) || vars["ONLY"] != "" {
		return ""
	}
	return fmt.Sprintf("To look for rarer bugs, run the simulator for a few minutes: %s sim-%s%s SEEDS=500", r.Command, g.name, vars.spell("MINE"))
}

// printAdvice says what to do about a red line.
func (r Runner) printAdvice(g goal, vars variables, typed string) {
	if r.buildsStore(vars) && g.name != anyRaft { // any Raft's verdict sums itself up
		fmt.Println("To see what happened, open the file on the Page: line in a browser.")
		fmt.Printf("After a change, %s builds your store again. Add ONLY=name to run one test.\n", typed+vars.spell("SEED", "SEEDS"))
	}
	if r.InClone {
		fmt.Println("Stuck? Read docs/stuck.md.")
	} else {
		fmt.Println("Stuck? Open docs/stuck.html in a browser. It came in the archive with this program.")
	}
}

// Launch runs run-PART. args are its variables.
func (r Runner) Launch(ctx context.Context, name string, args []string) (int, error) {
	if err := course.CheckPart(name); err != nil {
		return cmdline.ExitUsage, err
	}
	vars, err := readVariables(args, "MINE", "RUN", "PORT")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	g := partGoal(name)
	store, err := r.storeFlags(ctx, "run-"+name, g, vars)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return launch.Run(ctx, slices.Concat(g.flags, cmdline.Optional("-port", vars["PORT"]), store))
}

// goal is what a store is meant to be: a stage, a part, a challenge, or any Raft.
type goal struct {
	name  string   // as in judge-NAME
	flags []string // the flags that choose it
	from  string   // the FROM with which make scratch starts such a store; "" means from nothing
	ours  string   // the folder of our own program
}

const (
	anyRaft   = "raft"
	solutions = "solutions/from-scratch/"
)

var stageNumber = regexp.MustCompile(`^0?[1-8]$`)

// goalOf reads the N of judge-N.
func (r Runner) goalOf(which string) (goal, error) {
	switch {
	case stageNumber.MatchString(which):
		n := strings.TrimPrefix(which, "0")
		return goal{name: n, flags: []string{"-stage", n}, ours: solutions + "0" + n}, nil
	case which == anyRaft:
		return goal{name: which, flags: []string{"-raft"}, from: anyRaft, ours: "exercises/your-own-raft"}, nil
	case slices.Contains(course.Parts(), which):
		return partGoal(which), nil
	case slices.Contains(course.Challenges(), which):
		g := goal{name: which, flags: []string{"-challenge", which}, ours: solutions + "08"}
		if needed := course.PartNeededBy(which); needed != "" {
			g.from, g.ours = needed, solutions+needed
		}
		return g, nil
	}

	choice := fmt.Sprintf("The commands are %[1]s judge-1 to %[1]s judge-8.\nIn place of the number, you may name %s, a part (%s) or a challenge (%s).",
		r.Command, anyRaft, course.ListParts(), course.ListChallenges())
	if regexp.MustCompile(`^[a-z]{2}`).MatchString(which) {
		return goal{}, fmt.Errorf("there is no challenge or part %q. %s", which, choice)
	}
	return goal{}, refusef("There is no stage %q. %s", which, choice)
}

func partGoal(name string) goal {
	return goal{name: name, flags: []string{"-part", name}, from: "8", ours: solutions + name}
}
