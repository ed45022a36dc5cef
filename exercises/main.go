// Exercises replaces a step's answer with an exercise's starter, on a separate git branch, and
// judges what you make of it. README.md explains how to use it.
package main

import (
	"os"

	"zeyrho/exercises/internal/tool"
)

func main() { os.Exit(tool.Main()) }
