package cli

import (
	"context"
	"fmt"
	"os/exec"

	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
)

// newEnough is a Python program that fails on a Python too old for our stages.
const newEnough = "import sys; sys.exit(sys.version_info < (3, 11))"

// runDoctor says what this machine has for the download, as make doctor does for a clone.
func runDoctor(ctx context.Context, args []string) (int, error) {
	set := cmdline.Flags("doctor", "Checks that this machine has the tools the course needs, and explains how to get any that are missing.")
	if err := cmdline.Parse(set, args); err != nil {
		return cmdline.ExitUsage, err
	}
	report := func(state, name, text string) { fmt.Printf("  %-8s %-8s %s\n", state, name, text) }
	runs := func(name string, args ...string) bool { return exec.CommandContext(ctx, name, args...).Run() == nil }

	fmt.Print("This machine:\n\n")
	if !runs("sh", "-c", "true") {
		report("MISSING", "sh", "the judge starts your store with it. Check your PATH.")
		return cmdline.ExitUsage, nil
	}
	report("ok", "sh", "to start your store")
	if runs("python3", "-c", newEnough) {
		report("ok", "python3", "for the chapters' experiments, and for a store in Python")
	} else {
		report("optional", "python3", "install 3.11 or later, for the chapters' experiments or a store in Python")
	}
	if runs("curl", "--version") {
		report("ok", "curl", "to talk to a store by hand")
	} else {
		report("optional", "curl", "install it to talk to a store by hand")
	}
	if best, why := syncprobe.In("."); best == syncprobe.Power {
		report("ok", "fsync", "power: the judge simulates power failures to detect a missing fsync")
	} else {
		report("optional", "fsync", fmt.Sprintf("%s: the judge cannot simulate power failures here: %v", best, why))
		report("", "", "So a store with a missing fsync may pass.")
		report("", "", syncprobe.Remedy)
	}
	fmt.Println("\nThe judge has everything it needs.")
	return cmdline.ExitOK, nil
}
