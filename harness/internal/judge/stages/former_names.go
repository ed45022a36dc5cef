package stages

// successors maps the name of a test that others have made needless to the test that finds the same mistakes.
// The former name selects that test, whose verdict then appears under the former name.
var successors = map[string]string{
	"lock-and-move":           "locks",
	"ghost":                   "kill",
	"lost-reply-and-failover": "held-writes",
}

// IsCalled reports whether name selects t.
func (t Test) IsCalled(name string) bool { return t.Name == name || t.Name == successors[name] }
