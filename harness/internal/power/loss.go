package power

import (
	"zeyrho/harness/internal/rig/cause"
	"zeyrho/harness/internal/text/lazyregexp"
)

// Loss is what a power failure has done to one file.
type Loss struct {
	Cause string // one of the losses in package cause
	Text  string // a sentence that names the file
}

// withFileName returns l as the loss of the named file.
func (l Loss) withFileName(name string) Loss {
	if temporaryName.MatchString(name) {
		l.Cause = cause.LostTemporary
	}
	l.Text = name + " " + l.Text
	return l
}

// temporaryName matches the name of a file on which nothing depends. A right store loses those, too.
var temporaryName = lazyregexp.New(`new|tmp|temp`)
