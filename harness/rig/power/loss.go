package power

import (
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/util/lazyregexp"
)

// Loss is what a power failure has done to one file.
type Loss struct {
	Cause string // one of the losses in package cause
	Text  string // a sentence that names the file
}

// of returns l as the loss of the file at path. Its text follows subject.
func (l Loss) of(path, subject string) Loss {
	if temporaryName().MatchString(path) {
		l.Cause = cause.LostTemporary
	}
	l.Text = subject + " " + l.Text
	return l
}

// temporaryName matches the name of a file on which nothing depends. A right store loses those, too.
var temporaryName = lazyregexp.New(`new|tmp|temp`)
