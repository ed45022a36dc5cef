//go:build starter

package journal

import (
	"bytes"
	"iter"

	"zeyrho/steps/04-journal/disk"
)

// Journal is an open journal.
//
// EXERCISE 4.9: this one keeps its entries in memory and writes nothing. So the store runs, and
// forgets everything when it ends. Replace all of it, in as many files as you like.
type Journal struct {
	entries [][]byte
	first   uint64
}

// Open opens the journal on d, or begins one. It calls replay for every entry, from the first
// on; replay may be nil. The bytes of an entry are valid until replay returns. An error of
// replay ends Open, and Open returns it, wrapped.
//
// When Open returns, everything it has found is on the disk: it may have been in the memory of
// the operating system only. A torn end is cut off, after config.Guard was asked. If something
// that was safe is damaged, Open changes nothing and returns a *Damage.
func Open(d disk.Disk, config Config, replay func(Entry) error) (*Journal, Recovery, error) {
	return &Journal{first: 1}, Recovery{Created: true}, nil
}

// First returns the index of the oldest entry. If there is none, it returns the index that the
// next one will get.
func (j *Journal) First() uint64 { return j.first }

// Last returns the index of the last entry, or First-1 if there is none.
func (j *Journal) Last() uint64 { return j.first + uint64(len(j.entries)) - 1 }

// Synced returns the index of the last entry that is known to survive a loss of power.
func (j *Journal) Synced() uint64 { return j.Last() }

// Syncs returns how often Sync has synced a file.
func (j *Journal) Syncs() int { return 0 }

// Append writes entries at the end, as one frame and with one write. They are safe after the
// next Sync. The caller may change their bytes when Append has returned.
//
// If Append fails, none of the entries is there, now or after a loss of power, and the journal
// goes on: perhaps the disk is full, and will not be for ever. If Append cannot make sure of
// that, the journal has failed for good.
func (j *Journal) Append(entries ...[]byte) error {
	for _, e := range entries {
		j.entries = append(j.entries, bytes.Clone(e))
	}
	return nil
}

// Sync returns when everything that was appended survives a loss of power. If that fails, the
// journal has failed for good: this error wraps ErrFailed, and so does every later one, of all
// methods that write. Nothing is asked of the disk any more.
//
// Append and Sync also fail for good if the last file is not as long as the journal has left it:
// then somebody has changed it.
func (j *Journal) Sync() error { return nil }

// Read returns the entries from index from on, up to the last that is there now. The bytes of an
// entry are valid until the caller asks for the next one. An error comes last.
//
// Other goroutines may go through the entries while the journal goes on. If CutBack or Restart
// was called since, there are no more entries, and the error wraps ErrCut. An index below First is an
// error, too. If a frame has gone bad since Open, the error wraps ErrDamaged.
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
// before. The last file always stays. It removes two files, or one in 128 if that is more, and
// reports whether there are others to remove: then it is called again. If a file cannot be
// removed, the journal goes on, and CutFront may be called again.
func (j *Journal) CutFront(before uint64) (more bool, err error) {
	if before = min(before, j.Last()); before > j.first {
		j.entries, j.first = j.entries[before-j.first:], before
	}
	return false, nil
}

// CutBack removes the entries above the index last, for good. Those that stay are safe at every
// moment. If it fails, the journal has failed for good.
func (j *Journal) CutBack(last uint64) error {
	if last < j.Last() {
		j.entries = j.entries[:max(last+1, j.first)-j.first]
	}
	return nil
}

// Restart removes all entries, and the next one gets the index first. After a loss of power,
// there is a beginning of what was there before, or an empty journal. If it fails, the journal
// has failed for good.
func (j *Journal) Restart(first uint64) error {
	j.entries, j.first = nil, first
	return nil
}

// Close closes the journal. It does not sync.
func (j *Journal) Close() error { return nil }
