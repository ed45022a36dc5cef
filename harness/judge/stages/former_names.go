package stages

import "cmp"

// successors maps the name of a test that others have made needless to the test that finds the same mistakes.
// The former name selects that test, whose verdict then appears under the former name.
var successors = map[string]string{
	"lock-and-move":           "locks",
	"ghost":                   "kill",
	"retry-once":              "coordinator-dies",
	"random-txns":             "held-txns",
	"lost-reply-and-failover": "held-writes",
}

// currentName returns the name of the test that name selects.
func currentName(name string) string { return cmp.Or(successors[name], name) }

// IsCalled reports whether name selects t.
func (t Test) IsCalled(name string) bool { return t.Name == name || t.Name == successors[name] }
