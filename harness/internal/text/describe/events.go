package describe

import (
	"fmt"

	"zeyrho/harness/history"
)

// These texts of events are written by one package and recognised by another. Stored histories have
// them too, so they are part of the format.
const (
	AsGuaranteed = "as promised" // a guarantee was kept, and there is no more to say; stored histories have these words
	DiskGone     = "disk gone"   // the fault in which a node loses its disk
)

// NothingBroken begins the reason of check.Answered. The judge has its own words for the rest.
const NothingBroken = "nothing was broken in the phase"

// LastError returns the sentence that check.Live adds to its reason, and that the judge leaves out.
func LastError(op history.Op) string {
	return fmt.Sprintf(". The last error, at client %d: %.200s", op.Client, op.Error)
}
