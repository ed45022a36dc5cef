// Checksums checks that the recorded checksums of the steps are up to date. With -w, it rewrites them.
// It must run in the root of the repository. See change.Change.IsOurs for their purpose.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"

	"zeyrho/harness/lab/change"
)

func main() {
	write := flag.Bool("w", false, "rewrite "+change.ChecksumFile)
	flag.Parse()
	if err := run(*write); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(write bool) error {
	present, err := change.Checksums(".")
	if err != nil {
		return err
	}
	recorded, err := os.ReadFile(change.ChecksumFile)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case present == string(recorded):
		return nil
	case write:
		return os.WriteFile(change.ChecksumFile, []byte(present), 0o644)
	}
	return fmt.Errorf("%s is out of date, because the steps have changed", change.ChecksumFile)
}
