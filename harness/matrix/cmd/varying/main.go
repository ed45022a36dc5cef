// Varying lists the places where a node's code reads a clock, draws by chance or ranges over a map. Its
// arguments are the folders to look at, from the root of the repository, where it must run.
//
// It is a program of its own, so that make step-N compiles the type checker only after a change.
package main

import (
	"fmt"
	"os"
	"slices"

	"zeyrho/harness/matrix/determinism"
)

func main() {
	isWanted := func(dir string) bool { return slices.Contains(os.Args[1:], dir) }
	breaches, _ := determinism.Find(".", determinism.NodePackages, isWanted) // the compiler has explained any error
	for _, b := range breaches {
		if b.Varies() {
			fmt.Println(b.Place + ": " + b.What)
		}
	}
}
