// Command try is the harness with only the verbs that make judge-N needs.
//
// It is a program of its own, so that a reader does not have to compile the matrix and our stores.
package main

import (
	"context"
	"fmt"
	"os"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge"
)

func main() {
	verbs := map[string]func(context.Context, []string) (int, error){"try": judge.Try, "client": judge.Client}
	if len(os.Args) < 2 || verbs[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "This program has only the verb try. For the others: go run ./harness")
		os.Exit(cmdline.ExitUsage)
	}
	ctx, stop := cmdline.UntilInterrupted()
	status, err := verbs[os.Args[1]](ctx, os.Args[2:])
	status = cmdline.Conclude(ctx, "harness", os.Args[1], status, err)
	stop()
	os.Exit(status)
}
