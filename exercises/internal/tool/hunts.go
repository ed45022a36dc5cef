package tool

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/exercise"
)

// offer is a hunt that the list recommends.
type offer struct {
	id         string
	difficulty string
	symptom    string // what the run shows, never the cause
}

// How hard a hunt is.
const (
	easy   = "easy"   // the run all but names the function
	medium = "medium" // the run names the promise, and you must find who keeps it
	hard   = "hard"   // cause and symptom are far apart
)

// offered is a few hunts from every step. Each breaks a promise that its chapter is about.
var offered = []offer{
	{"hunt-1.17", easy, "A page is too large"},
	{"hunt-1.16", easy, "A version comes twice"},
	{"hunt-2.19", medium, "Four goroutines wait for ever"},
	{"hunt-3.16", medium, "A retry settles nothing"},
	{"hunt-3.21", medium, "A write that failed can be read"},
	{"hunt-4.23", easy, "The power takes what was acknowledged"},
	{"hunt-4.19", medium, "The store does not survive a crash"},
	{"hunt-4.24", hard, "Synced, and gone all the same"},
	{"hunt-5.33", easy, "Committed on too few disks"},
	{"hunt-5.27", medium, "A follower loses entries"},
	{"hunt-6.23", medium, "A node restarts in a different state"},
	{"hunt-6.16", hard, "A node does not come back"},
	{"hunt-7.14", easy, "A new leader lacks a write"},
	{"hunt-7.20", hard, "A leader answers from the past"},
	{"hunt-8.12", medium, "A write succeeds on an old version"},
	{"hunt-8.40", hard, "An update is lost between two groups"},
}

func isOffered(id string) bool {
	return slices.ContainsFunc(offered, func(o offer) bool { return o.id == id })
}

// title returns what the list calls an exercise. For a hunt on offer, that is its symptom.
func title(e exercise.Exercise) string {
	for _, o := range offered {
		if o.id == e.ID {
			return o.symptom
		}
	}
	return e.Title
}

// hunts returns the hunts' numbers and nothing else: a title would give the answer away.
func hunts() (ranges string) {
	all, _ := exercise.All(".")
	ids := fmt.Sprint(all)
	for i := range 1000 {
		is := func(i int) bool { return strings.Contains(ids, fmt.Sprintf("{hunt-%d.%d ", i/100, i%100)) }
		if is(i) && !is(i-1) {
			ranges += fmt.Sprintf("  %d.%d", i/100, i%100)
		} else if is(i) && !is(i+1) {
			ranges += fmt.Sprintf("–%d", i%100)
		}
	}
	return ranges
}
