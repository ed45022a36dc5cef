package cli

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/lab/problems"
	"zeyrho/harness/rig/cmdline"
)

// This file lets the download take the Makefile's words, so that a reader types ./zeyrho for make.

// makeVerb returns the verb for a target with a number or a name in it, such as judge-7.
func (d Download) makeVerb(args []string) (verb, bool) {
	if len(args) == 0 {
		return verb{}, false
	}
	kind, which, dashed := strings.Cut(args[0], "-")
	v := verb{name: args[0]}
	switch {
	case !dashed:
	case kind == "judge":
		v.run = d.judgeStage(which)
	case kind == "problems":
		v.run = printProblems(which)
	case kind == "fresh" && slices.Contains(course.Parts(), which):
		v.run = refuse("there is no data to delete. The nodes start empty each time you type %s run-%s", cmdline.Harness(), which)
	case kind == "run" || kind == "fresh":
		v.run = d.refuseStep(kind, which)
	case kind == "sim" && (which == course.Shards || course.PartNeededBy(which) == course.Shards):
		v.run = refuse("the simulator runs one group, and %[2]s needs several.\nTo test your store: %[1]s judge-%[2]s", cmdline.Harness(), which)
	case kind == "sim":
		v.run = refuse("the simulator needs the sources, Go, and a store written in Go.\nSkip this command. To test your store: %s judge-%s", cmdline.Harness(), which)
	case slices.Contains([]string{"step", "trace", "diff", "exercise", "hunt", "break"}, kind):
		v.run = needsSources("make " + strings.Join(args, " "))
	}
	return v, v.run != nil
}

// refuse returns a verb that only says what to do instead.
func refuse(format string, args ...any) cmdline.Verb {
	return func(context.Context, []string) (int, error) {
		return cmdline.ExitUsage, fmt.Errorf(format, args...)
	}
}

// withHelp returns a verb that answers -h with help, and leaves everything else to run.
func withHelp(help string, run cmdline.Verb) cmdline.Verb {
	return func(ctx context.Context, args []string) (int, error) {
		if cmdline.AsksForHelp(args) {
			fmt.Print(help)
			return cmdline.ExitOK, flag.ErrHelp
		}
		return run(ctx, args)
	}
}

// verbFirst moves the verb before any variables, since make takes them on either side of it.
func verbFirst(args []string) []string {
	variable := regexp.MustCompile(`^\w+=`)
	i := slices.IndexFunc(args, func(arg string) bool { return !variable.MatchString(arg) })
	if i <= 0 {
		return args
	}
	return slices.Concat(args[i:i+1], args[:i], args[i+1:])
}

// printProblems returns the verb problems-N, which takes make's SEED=…, also from the environment.
func printProblems(chapter string) cmdline.Verb {
	return func(ctx context.Context, args []string) (int, error) {
		if cmdline.AsksForHelp(args) {
			return problems.Print(ctx, []string{"-h"})
		}
		values, err := cmdline.Variables(args, "SEED")
		if err != nil {
			return cmdline.ExitUsage, err
		}
		seed := cmp.Or(values["SEED"], os.Getenv("SEED"), "1")
		return problems.Print(ctx, []string{"-seed", seed, chapter})
	}
}

// markSheets is the verb mark, which also takes make's SHEET=…, CSV=… and KEY=1.
func markSheets(ctx context.Context, args []string) (int, error) {
	var plain []string
	for _, arg := range args {
		if file, ok := strings.CutPrefix(arg, "SHEET="); ok {
			arg = cmdline.ExpandHome(file)
		}
		if file, ok := strings.CutPrefix(arg, "CSV="); ok {
			arg = "-csv=" + cmdline.ExpandHome(file)
		}
		if value, ok := strings.CutPrefix(arg, "KEY="); ok {
			arg = "-key=" + value
		}
		plain = append(plain, arg)
	}
	return problems.Mark(ctx, plain)
}
