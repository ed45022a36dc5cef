// Package course lists the parts and challenges that follow stage 08.
//
// A part has a name and no number. Its page is docs/from-scratch/NAME.md, and its answer solutions/from-scratch/NAME.
// The judge's tests for a challenge are in ../stages, and the simulator's scripts in ../wasmsim.
package course

import (
	"fmt"
	"slices"
	"strings"
)

// The names of the parts, as in make judge-NAME.
const (
	Members = "members"
	Shards  = "shards"
)

// PartVariables lists the environment variables that turn a part on. Without them, a store is stage 08.
var PartVariables = []string{"MEMBERS", "GROUP", "ROUTES"}

// Parts returns all parts, in the order of the course.
func Parts() []string { return []string{Members, Shards} }

// ListParts returns the names for a message or a flag's help.
func ListParts() string { return strings.Join(Parts(), ", ") }

// CheckPart returns an error unless name is a part.
func CheckPart(name string) error { return checkAmong(Parts(), "part", name) }

// The names of the challenges, as in make judge-NAME.
const (
	PreVote     = "pre-vote"
	Reads       = "reads"
	GroupCommit = "group-commit"

	TwoPhaseCommit = "two-phase-commit"
	Coordinator    = "coordinator"
)

// Challenges returns all challenges, easiest first.
func Challenges() []string { return []string{PreVote, Reads, GroupCommit, TwoPhaseCommit, Coordinator} }

// ChallengesOfOneGroup returns the challenges that need only stage 08. They are measured against it, and can be simulated.
func ChallengesOfOneGroup() []string {
	return slices.DeleteFunc(Challenges(), func(name string) bool { return PartNeededBy(name) != "" })
}

// PartNeededBy returns the part that a challenge builds on, or "".
func PartNeededBy(name string) string {
	if name == TwoPhaseCommit || name == Coordinator {
		return Shards
	}
	return ""
}

// ChallengesUpTo returns the challenges that a store must meet for this one, ending with itself.
func ChallengesUpTo(name string) []string {
	if name == Coordinator {
		return []string{TwoPhaseCommit, Coordinator}
	}
	return []string{name}
}

// ListChallenges returns the names for a message or a flag's help.
func ListChallenges() string { return strings.Join(Challenges(), ", ") }

// CheckChallenge returns an error unless name is a challenge.
func CheckChallenge(name string) error { return checkAmong(Challenges(), "challenge", name) }

func checkAmong(names []string, noun, name string) error {
	if !slices.Contains(names, name) {
		return fmt.Errorf("there is no %s %q: choose from %s", noun, name, strings.Join(names, ", "))
	}
	return nil
}
