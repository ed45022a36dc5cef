package main

import "io"

// figures holds the pictures that compute what they show, by name.
var figures = map[string]func(w io.Writer) error{
	"05-unnoticed":        unnoticed().DrawTall,
	"05-unnoticed-wide":   unnoticed().DrawWide,
	"05-no-terms":         noTerms().DrawTall,
	"08-ring":             drawRing,
	"02-points":           barsWithPoints().draw,
	"02-history-1":        overlappingReads().draw,
	"02-history-1-solved": overlappingReadsSolved().draw,
	"02-history-2":        newThenOld().draw,
	"02-history-3":        unansweredWrite().draw,
}
