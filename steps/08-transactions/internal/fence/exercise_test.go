package fence_test

import (
	"context"
	"fmt"
	"os"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
)

// The page of exercise 8.7 shows the output of this file's example.

func Example_write() {
	p := newPoster()
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "who\ttoken\tsends\treturns\thero\theroine")
	for _, row := range []struct {
		who     string
		token   kv.Version
		command kv.Command
	}{
		{"Alice", 14, put("hero", "Antony")},
		{"Bob", 15, put("hero", "Romeo")},
		{"Alice", 14, put("heroine", "Cleopatra")},
		{"Bob", 15, put("heroine", "Juliet")},
		{"Carol", 19, put("hero", "Hamlet").IfAbsent()},
		{"Bob", 15, kv.Delete("hero")},
	} {
		answer := outcome(p.guard.Do(context.Background(), row.token, row.command))
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\t%s\n", row.who, row.token, words(row.command), answer, p.shows("hero"), p.shows("heroine"))
	}
	// Output:
	// who     token   sends                       returns    hero     heroine
	// Alice   14      put hero Antony             done       Antony   absent
	// Bob     15      put hero Romeo              done       Romeo    absent
	// Alice   14      put heroine Cleopatra       ErrStale   Romeo    absent
	// Bob     15      put heroine Juliet          done       Romeo    Juliet
	// Carol   19      put hero Hamlet if absent   conflict   Romeo    Juliet
	// Bob     15      delete hero                 ErrStale   Romeo    Juliet
}
