package main

import (
	"io"
	"os"
	"path/filepath"

	"zeyrho/harness/rig/real"
)

// figures holds the pictures that no story tells, by name.
var figures = map[string]func(w io.Writer) error{
	"store":               drawFinishedStore,
	"08-ring":             drawRing,
	"02-points":           barsWithPoints().draw,
	"02-history-1":        overlappingReads().draw,
	"02-history-1-solved": overlappingReadsSolved().draw,
	"02-history-2":        newThenOld().draw,
	"02-history-3":        unansweredWrite().draw,
	"05-write":            illustration("05-write.svg"),
}

func drawFinishedStore(w io.Writer) error {
	_, err := io.WriteString(w, drawStore(finished))
	return err
}

// illustration prints a picture that is drawn by hand, and claims no run.
func illustration(name string) func(io.Writer) error {
	return func(w io.Writer) error {
		root, err := real.Root(".")
		if err != nil {
			return err
		}
		picture, err := os.ReadFile(filepath.Join(root, "docs", "assets", name))
		if err == nil {
			_, err = w.Write(picture)
		}
		return err
	}
}
