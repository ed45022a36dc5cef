// Package part answers: which parts does a reader build after stage 08?
//
// A part has a name and no number. Its page is docs/from-scratch/NAME.md, and its answer solutions/from-scratch/NAME.
package part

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

// Variables lists the environment variables that turn a part on. Without them, a store is stage 08.
var Variables = []string{"MEMBERS", "GROUP", "ROUTES"}

// Names returns all parts, in the order of the course.
func Names() []string { return []string{Members, Shards} }

// List returns the names for a message or a flag's help.
func List() string { return strings.Join(Names(), ", ") }

// Check returns an error unless name is a part.
func Check(name string) error {
	if !slices.Contains(Names(), name) {
		return fmt.Errorf("there is no part %q: choose from %s", name, List())
	}
	return nil
}
