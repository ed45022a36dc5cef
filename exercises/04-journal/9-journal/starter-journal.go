//go:build starter

package journal

import (
	"bytes"
	"iter"

	"zeyrho/steps/04-journal/disk"
)

// Journal is an open journal.
//
// EXERCISE 4.9: this version keeps its entries in memory and writes nothing. So the store
// runs, but forgets everything when it stops. Replace all of it, in as many files as you
// like.
type Journal struct {
	entries [][]byte
	first   uint64
}

// Open opens the journal on d, or creates one. Unless replay is nil, Open calls it for
// every entry, in order. An entry's bytes are valid until replay returns. If replay returns
// an error, Open stops and returns that error, wrapped.
//
// When Open returns, everything it found is on the disk; until then, it may exist only in
// the memory of the operating system. Open cuts off a torn end, but asks config.BeforeCut
// first. If something that was safe is damaged, Open changes nothing and returns a *Damage.
func Open(d disk.Disk, config Config, replay func(Entry) error) (*Journal, Recovery, error) {
	return &Journal{first: 1}, Recovery{Created: true}, nil
}

// First returns the index of the oldest entry. If the journal is empty, it returns the
// index that the next entry will get.
func (j *Journal) First() uint64 { return j.first }

// Last returns the index of the last entry, or First-1 if there is none.
func (j *Journal) Last() uint64 { return j.first + uint64(len(j.entries)) - 1 }

// Synced returns the index of the last entry known to survive a power failure.
func (j *Journal) Synced() uint64 { return j.Last() }

// Syncs returns how often Sync has synced a file.
func (j *Journal) Syncs() int { return 0 }

// Append writes entries at the end, as one frame and with one write. They are safe after
// the next Sync. The caller may change their bytes once Append has returned.
//
// If Append fails, none of the entries is there, now or after a power failure, and the
// journal carries on: perhaps the disk is full, and will not be for ever. If Append cannot
// guarantee that, the journal has failed for good.
func (j *Journal) Append(entries ...[]byte) error {
	for _, e := range entries {
		j.entries = append(j.entries, bytes.Clone(e))
	}
	return nil
}

// Sync returns once everything appended so far would survive a power failure. If it fails,
// the journal has failed for good. Its error then wraps ErrFailed, and so does every later
// error from a method that writes. The journal makes no further calls to the disk.
//
// Append and Sync also fail for good if the last file no longer has the length that the
// journal gave it, because then somebody has changed it.
func (j *Journal) Sync() error { return nil }

// Read returns the entries from index from up to the current Last. An entry's bytes are
// valid until the caller asks for the next entry. An error ends the sequence.
//
// Other goroutines may range over the entries while the journal carries on. If CutBack or
// Restart is called in the meantime, the sequence ends with an error that wraps ErrCut. An
// index below First is an error, too. If a frame has gone bad since Open, the error wraps
// ErrDamaged.
func (j *Journal) Read(from uint64) iter.Seq2[Entry, error] {
	from = max(from, j.first)
	entries := j.entries[min(from, j.Last()+1)-j.first:]
	return func(yield func(Entry, error) bool) {
		for i, e := range entries {
			if !yield(Entry{from + uint64(i), e}, nil) {
				return
			}
		}
	}
}

// CutFront removes files from the front, as long as all their entries are below the index
// before. The last file always stays. One call removes two files, plus one for every 128 in
// the journal, and reports whether there are more to remove; if so, the caller calls it
// again. If a file cannot be removed, the journal carries on, and CutFront may be retried.
func (j *Journal) CutFront(before uint64) (more bool, err error) {
	if before = min(before, j.Last()); before > j.first {
		j.entries, j.first = j.entries[before-j.first:], before
	}
	return false, nil
}

// CutBack removes the entries above the index last, for good. The other entries stay safe
// throughout. If CutBack fails, the journal has failed for good.
func (j *Journal) CutBack(last uint64) error {
	if last < j.Last() {
		j.entries = j.entries[:max(last+1, j.first)-j.first]
	}
	return nil
}

// Restart removes all entries and gives the next entry the index first. A power failure
// leaves a prefix of the old journal, or an empty journal. If Restart fails, the journal
// has failed for good.
func (j *Journal) Restart(first uint64) error {
	j.entries, j.first = nil, first
	return nil
}

// Close closes the journal. It does not sync.
func (j *Journal) Close() error { return nil }
