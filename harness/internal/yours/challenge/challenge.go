// Package challenge answers: which challenges come on top of stage 08?
//
// The judge's questions for each are in harness/scenario, and the simulator's scripts in ../wasm.
package challenge

import (
	"fmt"
	"slices"
	"strings"
)

// The names of the challenges, as in make judge-NAME.
const (
	PreVote     = "pre-vote"
	Reads       = "reads"
	GroupCommit = "group-commit"
)

// Names returns all challenges, easiest first.
func Names() []string { return []string{PreVote, Reads, GroupCommit} }

// List returns the names for a message or a flag's help.
func List() string { return strings.Join(Names(), ", ") }

// Check returns an error unless name is a challenge.
func Check(name string) error {
	if !slices.Contains(Names(), name) {
		return fmt.Errorf("there is no challenge %q: choose from %s", name, List())
	}
	return nil
}
