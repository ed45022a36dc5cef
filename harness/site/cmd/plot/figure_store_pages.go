package main

import "slices"

// pages names the stages and the two parts, as their folders in solutions/from-scratch do.
var pages = []string{"01", "02", "03", "04", "05", "06", "07", "08", "members", "shards"}

// finished stands for the page of the picture in which everything is built and nothing is lit.
const finished = ""

// A look is how something is drawn. It is also a class in the style sheet.
type look string

const (
	lit   look = "lit"
	built look = "built"
	later look = "later"
)

// isStage reports whether page is one of the eight stages, and not a part.
func isStage(page string) bool { return len(page) == 2 }

// lookOf returns how a page shows what is built on the page from.
// Both parts start from stage 08, so neither has what the other builds.
func lookOf(from, page string) look {
	switch {
	case from == page:
		return lit
	case page == finished, isStage(from) && slices.Index(pages, from) < slices.Index(pages, page):
		return built
	}
	return later
}
