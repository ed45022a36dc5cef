// Fresh deletes a step's data for make fresh-N.
//
// usage: remove STEP GROUP ACKS, where STEP is the step's folder and the others may be empty.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/lab/fresh"
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: make fresh-N [GROUP=a] [ACKS=async]")
		os.Exit(2)
	}
	step, _, _ := strings.Cut(filepath.Base(os.Args[1]), "-")
	if err := fresh.Remove(step, os.Args[2], os.Args[3], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
