package judge_test

import (
	"os"
	"strings"
	"testing"

	"zeyrho/harness/cli"
	"zeyrho/harness/judge"
	"zeyrho/harness/rig/cmdline"
)

// The test binary also stands in for the harness, which starts itself, and for two stores.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || strings.HasPrefix(os.Args[1], "-") {
		status, err := judge.RunTests(m)
		if err != nil {
			panic(err)
		}
		os.Exit(status)
	}
	switch os.Args[1] {
	case "retry-on-full-disk":
		panic(judge.ServeRetryOnFullDisk())
	case "forwarding-node":
		panic(judge.ServeForwarding(os.Args[2] == "to-all"))
	}
	ctx, _ := cmdline.UntilInterrupted()
	os.Exit(cli.Run(ctx, os.Args[1:]))
}
