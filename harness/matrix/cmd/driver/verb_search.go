//go:build !early && !simulated

package main

import (
	"fmt"
	"io"

	"zeyrho/harness/matrix/engines/search"
	"zeyrho/harness/util/gctune"
)

// runSearch tries everything that can happen to a small cluster of step 07.
func runSearch(c config, out io.Writer) error {
	gctune.CollectLess(400) // most allocations stay alive
	w, err := search.Find(c.what)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	r, err := search.Run(w)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	return writeReport(out, r, r.Verdict, r.Promise, r.Reason)
}
