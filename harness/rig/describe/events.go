package describe

// These texts of events are written by one package and recognised by another. Stored histories have
// them too, so they are part of the format.
const (
	AsGuaranteed = "as promised" // a guarantee was kept, and there is no more to say; stored histories have these words
	DiskGone     = "disk gone"   // the fault in which a node loses its disk
)
