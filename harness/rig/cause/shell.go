package cause

import "strings"

// ForgottenSession is what a client of a reader's store says when it gets 410. Step 03's error has the same key words.
const ForgottenSession = "the session is forgotten"

// SaysForgotten reports whether the error of an operation says that its session is gone. A client is a shell
// in a process of its own, and passes on only text.
func SaysForgotten(errorText string) bool { return strings.Contains(errorText, "session is forgotten") }
