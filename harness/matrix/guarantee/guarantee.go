// Package guarantee says what each violation means for somebody who uses the store.
//
// A checker or an invariant has a short name and reports one incident. This package adds the rule in
// words, the harm that the rule prevents, and the section of a chapter that explains it.
package guarantee

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
)

// Kind is how a violation shows. The earlier kinds tell a reader more.
type Kind int

// The kinds.
const (
	LostData     Kind = iota // a client saw that data was lost, doubled or inconsistent
	WrongAnswer              // a client got an answer that no right store gives
	Misbehaviour             // the store broke another promise to its clients or its operator
	Crash                    // a process ended or hung
	Invariant                // a rule inside the cluster was broken
	Delay                    // a client waited too long, which any other violation can cause
)

// Guarantee is what some checkers or invariants stand for.
type Guarantee struct {
	Kind Kind
	Rule string // the guarantee, in a sentence
	Harm string // what users suffer without it

	// IsLimit is set if the checkers compare a size, a time or a count with what our own settings allow.
	IsLimit bool

	names    []string // the checkers or invariants
	sections []string // below docs/, in the order of the chapters
}

// Breach is a violation of a guarantee.
type Breach struct {
	Guarantee
	Name     string // the checker or invariant
	Incident string // what it saw
}

// inside is the checker that reports every invariant. Its reason begins with the invariant's name and a colon.
const inside = "inside"

// Of explains a violation.
func Of(f check.Finding) Breach {
	b := Breach{Name: f.Checker, Incident: f.Reason}
	if f.Checker == inside && f.Cause != "" {
		b.Name, b.Incident = f.Cause, strings.TrimPrefix(f.Reason, f.Cause+": ")
	}
	b.Guarantee = find(b.Name)
	return b
}

// find returns the guarantee of a checker or invariant. For one that is in no table, Harm is "".
func find(name string) Guarantee {
	for _, g := range slices.Concat(checkers, invariants) {
		if slices.Contains(g.names, name) {
			return g
		}
	}
	return Guarantee{Kind: Misbehaviour, Rule: fmt.Sprintf("The checker “%s” finds nothing wrong.", name)}
}

// OfRace returns the guarantee that a data race breaks.
func OfRace() Guarantee { return find("goroutines") }

// OfReplay returns the guarantee that a clock in a node's code breaks.
func OfReplay() Guarantee { return find("replay") }

// Section returns the place to read about g, if it broke in that scenario and column: the scenario's own section,
// or g's section in the latest chapter that the reader has reached. If there is none, it is her step's chapter.
func (g Guarantee) Section(scenario, column string) string {
	candidates := g.sections
	if own, ok := sectionOfScenario[scenario]; ok {
		candidates = append(slices.Clip(candidates), own)
	}
	for _, section := range slices.Backward(candidates) {
		chapter, _, _ := strings.Cut(section, "-")
		if chapter <= feature.Step(column) {
			return "docs/" + section
		}
	}
	return "docs/" + feature.Dir(feature.Step(column)) + ".md"
}
