// Skips fails a run of go test that skipped a test without an allowed reason.
//
// It reads the output of go test -json, and prints what go test would have printed without that flag. But a test
// that was skipped counts as failed, unless a list allows its reason. So does a run in which no test has passed.
// The exit status is 1 in those two cases; for any other failure, see that of go test.
//
//	go test -json ./steps/... | go run ./harness/selftest/cmd/skips harness/scripts/skips.txt
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
)

func main() {
	verbose := flag.Bool("v", false, "print a line for each test that ends")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: go test -json PACKAGES | skips [-v] LIST")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 1 {
		flag.Usage()
		os.Exit(2)
	}

	if err := run(flag.Arg(0), *verbose); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func run(file string, verbose bool) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	allowed, err := parseList(string(text), runtime.GOOS)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	r := report{out: os.Stdout, allowed: allowed, listFile: file, verbose: verbose}
	return r.read(os.Stdin)
}

// allowance is a reason for which a test may be skipped.
type allowance struct {
	words string
	later bool // a slower tier runs the test
}

// parseList returns the lines of a list that hold on system, which is a value of GOOS.
func parseList(text, system string) (all []allowance, err error) {
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		where, words := fields[0], strings.Join(fields[1:], " ")
		if words == "" {
			return nil, fmt.Errorf("line %d would allow every skip: add words of the reason", i+1)
		}
		if where == "any" || where == "later" || where == system {
			all = append(all, allowance{words: words, later: where == "later"})
		}
	}
	return all, nil
}
