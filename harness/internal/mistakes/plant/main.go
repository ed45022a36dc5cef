// Command plant answers: how do I get a program with one of the bugs or variants in mistakes.Tables?
//
//	go run ./harness/internal/mistakes/plant /tmp/store shards sessions-per-shard
//	make judge-shards RUN=/tmp/store
//
// With "everything" in place of a part, it builds the store that has all parts and meets all challenges.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"zeyrho/harness/internal/mistakes"
	"zeyrho/harness/real"
)

func main() {
	if err := build(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: plant PROGRAM PART [BUG | VARIANT]…, or plant PROGRAM everything")
	}
	program, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	root, err := real.Root(".")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "zeyrho-plant-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := write(root, dir, args[1], args[2:]); err != nil {
		return err
	}
	cmd := exec.Command("go", "build", "-buildvcs=false", "-o", program)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	return cmd.Run()
}

func write(root, dir, name string, switches []string) error {
	if name != mistakes.Everything {
		return mistakes.WriteSwitched(root, dir, name, switches...)
	}
	if len(switches) > 0 {
		return fmt.Errorf("%s has no bugs or variants", name)
	}
	return mistakes.WriteEverything(root, dir)
}
