package durable_test

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
)

// The page of exercise 4.1 shows the output of this file's examples.

func Example_commit() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "the disk\treturns\treaders see")
	for _, row := range []struct {
		disk, fails string
		lazy        bool
	}{
		{"works", "", false},
		{"works, and Lazy is set", "", true},
		{"refuses the append", "append", false},
		{"fails the sync", "sync", false},
	} {
		d := newMemory()
		e, err := durable.OpenEngine(d, durable.Config{Lazy: row.lazy})
		if err != nil {
			panic(err)
		}
		appends, syncs := d.count("append"), d.count("sync")
		d.fail(row.fails, syscall.ENOSPC)
		answers, err := e.Commit([]machine.Request{command(kv.Put("a", nil)), command(kv.Put("b", nil))})

		returns := "the disk's error"
		if err == nil {
			returns = fmt.Sprintf("versions %d and %d (appends: %d, syncs: %d)",
				answers[0].Result.Version, answers[1].Result.Version, d.count("append")-appends, d.count("sync")-syncs)
		} else if errors.Is(err, kv.ErrUnknown) {
			returns = "an error that wraps kv.ErrUnknown"
		}
		seen := len(e.Scan(kv.Range{}).Items)
		fmt.Fprintf(w, "%s\t%s\t%d keys\n", row.disk, returns, seen)
	}
	// Output:
	// the disk                 returns                                   readers see
	// works                    versions 2 and 3 (appends: 1, syncs: 1)   2 keys
	// works, and Lazy is set   versions 2 and 3 (appends: 1, syncs: 0)   2 keys
	// refuses the append       the disk's error                          0 keys
	// fails the sync           an error that wraps kv.ErrUnknown         0 keys
}
