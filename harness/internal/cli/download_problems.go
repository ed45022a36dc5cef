package cli

import (
	"cmp"
	"context"
	"os"
	"strings"

	"zeyrho/harness/internal/docs/problems"
	"zeyrho/harness/internal/sys/cmdline"
)

// printProblems returns the verb problems-N, which takes make's SEED=…, also from the environment.
func printProblems(chapter string) func(context.Context, []string) (int, error) {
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

// markSheets is the verb mark, which also takes make's SHEET=… and CSV=….
func markSheets(ctx context.Context, args []string) (int, error) {
	var plain []string
	for _, arg := range args {
		if file, ok := strings.CutPrefix(arg, "SHEET="); ok {
			arg = cmdline.ExpandHome(file)
		}
		if file, ok := strings.CutPrefix(arg, "CSV="); ok {
			arg = "-csv=" + cmdline.ExpandHome(file)
		}
		plain = append(plain, arg)
	}
	return problems.Mark(ctx, plain)
}
