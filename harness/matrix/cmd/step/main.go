// Step is the harness's verb step as a program of its own. make step-N builds it instead of the
// whole harness, and for steps 01 to 04 with the tag early.
package main

import (
	"os"

	"zeyrho/harness/matrix/steptest"
	"zeyrho/harness/rig/cmdline"
)

func main() { os.Exit(cmdline.Run("harness", "step", steptest.Run, os.Args[1:])) }
