package main

import "io"

// figures holds the pictures that no story tells, by name.
var figures = map[string]func(w io.Writer) error{
	"store":               drawFinishedStore,
	"02-points":           barsWithPoints().draw,
	"02-history-1":        overlappingReads().draw,
	"02-history-1-solved": overlappingReadsSolved().draw,
	"02-history-2":        newThenOld().draw,
	"02-history-3":        unansweredWrite().draw,
}

func drawFinishedStore(w io.Writer) error {
	_, err := io.WriteString(w, drawStore(finished))
	return err
}
