package journal

import (
	"io"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/dump"
)

// ErrNoJournal is Dump's error for a directory without a journal.
//
// Deprecated: Use [dump.ErrNone].
var ErrNoJournal = dump.ErrNone

// ErrBad is Dump's error for a journal with a bad frame.
//
// Deprecated: Use [dump.ErrBad].
var ErrBad = dump.ErrBad

// Dump prints the journal on d for people to read.
//
// Deprecated: Use [dump.Journal].
func Dump(w io.Writer, d disk.Disk, describe func(Entry) string) error {
	return dump.Journal(w, d, func(index uint64, data []byte) string { return describe(Entry{index, data}) })
}
