// Problems is the harness's verbs problems and mark as a program of their own. make builds it instead of
// the whole harness.
package main

import (
	"context"
	"fmt"
	"os"

	"zeyrho/harness/lab/problems"
	"zeyrho/harness/rig/cmdline"
)

var verbs = map[string]cmdline.Verb{
	"problems": problems.Print,
	"mark":     problems.Mark,
}

func main() {
	if len(os.Args) < 2 || verbs[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "Name a command: problems or mark. Each lists its flags with -h.")
		os.Exit(cmdline.ExitUsage)
	}
	ctx, verb := context.Background(), os.Args[1]
	status, err := verbs[verb](ctx, os.Args[2:])
	os.Exit(cmdline.Conclude(ctx, "harness", verb, status, err))
}
