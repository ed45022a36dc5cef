// Step is the harness's verb step as a program of its own. make step-N builds it instead of the
// whole harness, and for steps 01 to 04 with the tag early.
package main

import (
	"os"

	"zeyrho/harness/matrix/steptest"
	"zeyrho/harness/rig/cmdline"
)

func main() {
	ctx, stop := cmdline.UntilInterrupted()
	status, err := steptest.Run(ctx, os.Args[1:])
	status = cmdline.Conclude(ctx, "harness", "step", status, err)
	stop()
	os.Exit(status)
}
