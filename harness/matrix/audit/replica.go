package audit

import (
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/05-replication/node"
)

// replica checks the invariants of node.Replica and node.HardState.
func replica(r *node.Replica) func() error {
	return func() error {
		last := r.Log.Last()
		switch {
		case r.LastApplied > r.CommitIndex:
			return breach("applied is committed and safe", "has applied %d, but its log is committed up to %d", r.LastApplied, r.CommitIndex)
		case r.CommitIndex > last.Index:
			return breach("committed is in the log", "has committed %d, but its log ends at %v", r.CommitIndex, last)
		case r.LastApplied+1 < r.Log.First():
			return breach("the log has what is not applied", "has applied %d, but its log begins only with %d", r.LastApplied, r.Log.First())
		case last.Term > r.Term:
			return breach("term", "has the entry %v, but the latest term that it knows of is %v", last, r.Term)
		case r.Leads && last.Term != r.Term:
			return breach("a reign begins with an entry", "leads term %v, but its log ends at %v", r.Term, last)
		case r.Leads && r.Torn:
			return breach("a leader's log is whole", "leads term %v, but says that its log is torn", r.Term)
		}
		return nil
	}
}

// applying checks that a replica with committed entries to apply gets on with them. One turn without
// progress may be the last, in which its disk has failed.
func applying(r *node.Replica) func() error {
	var applied uint64
	var stuck int // for how many turns it has stood at applied
	return func() error {
		if r.LastApplied == r.CommitIndex || r.LastApplied != applied {
			applied, stuck = r.LastApplied, 0
			return nil
		}
		if stuck++; stuck > 1 {
			return breach("committed entries get applied", "has committed %d, but turn after turn it does not apply entry %d", r.CommitIndex, r.LastApplied+1)
		}
		return nil
	}
}

// log checks the invariants of node.Log.
func log(l *node.Log) func() error {
	terms := unexported.Pointer[[]node.Position](l, "terms")
	recent := unexported.Pointer[[]node.Entry](l, "recent")
	bytes := unexported.Pointer[int](l, "bytes")

	var checked node.Position // the end of the log when it was last checked
	var size int              // and the size of its recent entries
	return func() error {
		if l.Last() == checked && *bytes == size {
			return nil
		}
		grown := l.Has(checked) && l.Last().Index > checked.Index
		checked, size = l.Last(), *bytes

		if err := ascending(*terms, l.Last()); err != nil {
			return err
		}
		if err := latest(l, *recent); err != nil {
			return err
		}
		if grown && len(*recent) > shortLog {
			return nil
		}
		return counted(*recent, size)
	}
}

// shortLog is the most entries in memory that are worth adding up whenever one is appended. More are
// added up only when the log has changed in another way.
const shortLog = 32

// ascending checks the first positions of a log's epochs.
func ascending(terms []node.Position, last node.Position) error {
	const invariant = "a log knows its terms"
	var before node.Position
	for _, p := range terms {
		switch {
		case before.Index == 0 && p.Index != 1:
			return breach(invariant, "does not know in which terms the entries before %v were written", p)
		case p.Index <= before.Index || p.Term <= before.Term:
			return breach(invariant, "has a term that begins at %v, after one that begins at %v", p, before)
		case p.Index > last.Index:
			return breach(invariant, "still remembers a term that begins at %v, but its log ends at %v", p, last)
		}
		before = p
	}
	return nil
}

// latest checks that the entries in memory are the last of the log, and include all unwritten ones.
func latest(l *node.Log, recent []node.Entry) error {
	const invariant = "the latest entries are in memory"
	last, n := l.Last(), uint64(len(recent))
	switch {
	case l.Synced() > last.Index:
		return breach(invariant, "believes that its journal matches its log up to %d, but the log ends at %v", l.Synced(), last)
	case l.Synced()+n < last.Index:
		return breach(invariant, "has entry %d neither in its journal nor in memory", l.Synced()+1)
	case n > 0 && (recent[n-1].Position != last || recent[0].Position != l.At(last.Index-n+1)):
		return breach(invariant, "has %d entries in memory, from %v to %v, but its log ends at %v", n, recent[0].Position, recent[n-1].Position, last)
	}
	return nil
}

// counted checks the size of the entries in memory. Each must count for its record and a fixed
// overhead; how large that is, is the step's affair.
func counted(recent []node.Entry, size int) error {
	overhead := size
	for _, e := range recent {
		overhead -= len(e.Record)
	}
	n := len(recent)
	if n == 0 && size != 0 || n > 0 && (overhead < 0 || overhead%n != 0) {
		return breach("memory is counted", "counts %d bytes for the %d entries in its memory, whose records have %d", size, n, size-overhead)
	}
	return nil
}
