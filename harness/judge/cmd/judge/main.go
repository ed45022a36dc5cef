// Judge tests a reader's own store.
//
// It is the program behind make judge-N, make run-members and make run-shards. It is apart from
// the harness so that a reader's first verdict needs neither the matrix nor our later steps.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"zeyrho/harness/judge"
	"zeyrho/harness/judge/program/launch"
	"zeyrho/harness/judge/targets"
	"zeyrho/harness/rig/cmdline"
)

const usage = `The judge tests a store of your own. Make builds it, and runs it in the root of the clone.

usage: %s COMMAND [arguments]

  judge-N   build your store and judge it as stage N; also a part, a challenge or raft
  run-PART  start nodes of your store, to try members or shards by hand
  try       judge any program, with flags in place of variables
  launch    start nodes of any program, with flags in place of variables
  client    open a shell for a store that is running

The first two take the variables that make help-all lists, such as ONLY=kill.
The others explain their flags with -h. For more commands: go run ./harness
`

func main() {
	args := os.Args[1:]
	if len(args) == 0 || args[0] == "help" || cmdline.AsksForHelp(args[:1]) {
		fmt.Printf(usage, os.Args[0])
		return
	}
	judge.RelaxTimers(args)
	ctx, stop := cmdline.UntilInterrupted()
	status, err := run(ctx, args[0], args[1:])
	if refusal, ok := errors.AsType[targets.Refusal](err); ok && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, refusal)
		status, err = cmdline.ExitViolation, nil
	}
	status = cmdline.Conclude(ctx, "judge", args[0], status, err)
	stop()
	os.Exit(status)
}

func run(ctx context.Context, verb string, args []string) (int, error) {
	host := judge.Host{Harness: "go run ./harness"}
	switch verb {
	case "try":
		return host.Try(ctx, args)
	case "launch":
		return launch.Run(ctx, args)
	case "client":
		return judge.Client(ctx, args)
	}

	runner := targets.Runner{Command: "make", InClone: true, Host: host}
	switch kind, which, dashed := strings.Cut(verb, "-"); {
	case !dashed || kind != "judge" && kind != "run":
		return cmdline.ExitUsage, errors.New("there is no such command; see -h")
	case cmdline.AsksForHelp(args):
		fmt.Printf(usage, os.Args[0])
		return cmdline.ExitOK, flag.ErrHelp
	case kind == "judge":
		return runner.Judge(ctx, which, args)
	default:
		return runner.Launch(ctx, which, args)
	}
}
