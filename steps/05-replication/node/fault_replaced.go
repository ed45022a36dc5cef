package node

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
)

// Steps 05 and 06 keep a record of the voters whose disks were replaced: see guard/replaced.go.
// From step 07 on, the log names each voter's disk instead.

// replacementsFile names the file that holds a node's Replacements, as JSON. It exists only if there are any.
const replacementsFile = "replacements"

// Replacement records that a voter has a new disk, so that its earlier disks are out of date.
type Replacement struct {
	Voter ID     `json:"voter"`
	Disk  uint64 `json:"disk"`
	Term  Term   `json:"term"`  // the term of the leader that recorded the replacement
	Count uint64 `json:"count"` // a sequence number; if two records have the same Term, the one with the higher Count is later
}

// Replacements has the latest known Replacement of each voter. Outgoing messages share the slice, so
// it is never modified in place.
type Replacements []Replacement

// Of returns the given voter's latest Replacement, or the zero value if there is none.
func (all Replacements) Of(voter ID) Replacement {
	for _, r := range all {
		if r.Voter == voter {
			return r
		}
	}
	return Replacement{}
}

// Outdated reports whether the given disk has been replaced: the voter's latest Replacement names a different one.
func (all Replacements) Outdated(voter ID, disk uint64) bool {
	latest := all.Of(voter).Disk
	return latest != 0 && latest != disk
}

// With returns a copy of the list with the given records merged in, keeping each voter's latest
// record. It also reports whether the result differs from the original list.
func (all Replacements) With(others ...Replacement) (merged Replacements, changed bool) {
	for _, other := range others {
		own := all.Of(other.Voter)
		if other.Term < own.Term || (other.Term == own.Term && other.Count <= own.Count) {
			continue
		}
		all = slices.DeleteFunc(slices.Clone(all), func(r Replacement) bool { return r.Voter == other.Voter })
		all = append(all, other)
		changed = true
	}
	return all, changed
}

// NoteReplacements merges the given records into r.Replacements. The next Sync persists them.
func (r *Replica) NoteReplacements(records ...Replacement) {
	merged, changed := r.Replacements.With(records...)
	r.Replacements = merged
	r.hasUnsavedReplacements = r.hasUnsavedReplacements || changed
}

// saveReplacements persists r.Replacements, the records of replaced disks, if they have changed.
func (r *Replica) saveReplacements() {
	if r.failed == nil && r.hasUnsavedReplacements {
		r.failed = SaveJSON(r.disk, replacementsFile, r.Replacements)
		r.hasUnsavedReplacements = false
	}
}

// loadReplacements reads r.Replacements, the records of replaced disks, from their file if it exists.
func (r *Replica) loadReplacements() error {
	err := LoadJSON(r.disk, replacementsFile, &r.Replacements)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case errors.Is(err, ErrMalformed):
		return fmt.Errorf("%w. %s", err, DamageAdvice)
	}
	return err
}
