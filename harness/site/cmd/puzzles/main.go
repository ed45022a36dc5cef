// Puzzles writes all puzzles as one HTML file, for make puzzles. Run it in the root of the repository.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/site/puzzle"
)

func main() {
	out := flag.String("o", "", "write the page to this `file`, and don't open it")
	sources := flag.String("sources", "", "only write the board's sources into this `folder`, for the linters")
	flag.Parse()
	if err := run(cmdline.ExpandHome(*out), *sources); err != nil {
		fmt.Fprintln(os.Stderr, "puzzles:", err)
		os.Exit(1)
	}
}

func run(out, sources string) error {
	if sources != "" {
		return puzzle.Assemble(".", sources)
	}
	opens := out == ""
	if opens {
		out = cmdline.Output("puzzles.html")
	}
	fmt.Fprintln(os.Stderr, "The nodes are compiled for the browser. The first time, that takes a minute.")
	if err := cmdline.WriteTo(out, func(w io.Writer) error { return puzzle.WritePage(w, ".") }); err != nil {
		return err
	}
	fmt.Println("The puzzles are in", out, "- one file, which needs only a browser.")
	if opens {
		if err := cmdline.Browse(context.Background(), out); err != nil { // the page is there all the same
			fmt.Println("No browser could be started, so open that file yourself.")
		}
	}
	return nil
}
