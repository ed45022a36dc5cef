// Plant builds one of the stores in package mistakes.
//
//	go run ./harness/judge/mistakes/cmd/plant /tmp/store sessions-per-shard
//	make judge-shards RUN=/tmp/store
//
// The store "everything" has all parts and meets all challenges.
//
// With -sources, the first argument is a folder, which gets the store's sources instead of a program.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/rig/real"
)

func main() {
	onlySources := flag.Bool("sources", false, "write the sources to a folder, and build nothing")
	flag.Parse()
	if err := build(flag.Args(), *onlySources); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(args []string, onlySources bool) error {
	if len(args) != 2 {
		return errors.New("usage: plant [-sources] PROGRAM STORE, with a name from " + mistakes.Home)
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
	if onlySources {
		return source.Write(args[0])
	}
	return source.Build(program)
}
