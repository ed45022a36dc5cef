// Plant builds one of the stores in package mistakes.
//
//	go run ./harness/judge/mistakes/cmd/plant /tmp/store sessions-per-shard
//	make judge-shards RUN=/tmp/store
//
// The store "everything" has all parts and meets all challenges. Further names add their changes to the
// first store, which may also be a stage or a part: shards sessions-per-shard an-install-merges.
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/rig/real"
)

func main() {
	if err := build(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: plant PROGRAM STORE [DIFF]…, with names from " + mistakes.Home)
	}
	program, err := filepath.Abs(args[0])
	if err != nil {
		return err
	}
	root, err := real.Root(".")
	if err != nil {
		return err
	}
	source, err := mistakes.Load(root, args[1])
	if err != nil {
		return err
	}
	if err := source.Add(args[2:]...); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "zeyrho-plant-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := source.Write(dir); err != nil {
		return err
	}
	return mistakes.Compile(dir, program)
}
